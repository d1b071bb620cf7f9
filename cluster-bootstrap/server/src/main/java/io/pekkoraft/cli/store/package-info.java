/** The commands for keys, watches and locks of runnable nodes. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.store;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
