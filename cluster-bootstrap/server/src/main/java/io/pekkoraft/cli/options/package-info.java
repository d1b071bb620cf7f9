/** The options by which the user says which group a command is for. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.options;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
