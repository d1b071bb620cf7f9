/** The options that select the group for a command. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.options;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
