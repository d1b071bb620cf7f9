/** The commands that work on the files of stopped nodes. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.offline;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
