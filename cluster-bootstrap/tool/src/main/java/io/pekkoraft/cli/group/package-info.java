/** The commands that inspect and administer a running group. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.group;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
