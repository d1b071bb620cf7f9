/** The command line: {@link io.pekkoraft.cli.RaftCommand} and its subcommands. */
@InternalApi
@NullMarked
package io.pekkoraft.cli;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
