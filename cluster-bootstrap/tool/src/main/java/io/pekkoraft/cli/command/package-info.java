/** Code shared by all commands: parsing with picocli, output, progress and exit codes. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.command;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
