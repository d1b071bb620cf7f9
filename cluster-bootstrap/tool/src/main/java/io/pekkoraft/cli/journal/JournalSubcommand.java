package io.pekkoraft.cli.journal;

import io.pekkoraft.cli.admin.ArteryConnection;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The base class of the subcommands of {@code raft journal}. */
@Command(
    synopsisHeading = "usage: ",
    abbreviateSynopsis = true,
    sortOptions = false,
    descriptionHeading = "%n",
    parameterListHeading = "%n",
    optionListHeading = "%n")
abstract class JournalSubcommand extends Subcommand {
  @Option(
      names = "--member",
      order = 50,
      required = true,
      paramLabel = "HOST:PORT",
      description = "The Artery address of any node of the application.")
  String member = "";

  @Option(
      names = "--config",
      order = 51,
      paramLabel = "FILE",
      description = "The application's configuration file. It is needed if Artery uses TLS.")
  @Nullable Path config;

  @Option(
      names = "--wait",
      order = 52,
      paramLabel = "TIME",
      description = "How long to wait for the result. Default: 30s, and 1h for sizes and erase.")
  @Nullable Duration wait;

  abstract int runIn(JournalSession session) throws IOException;

  Duration defaultWait() {
    return Duration.ofSeconds(30);
  }

  @Override
  protected final int run(Console console) throws IOException {
    if (getClass().getResource("/io/pekkoraft/journal/admin/JournalAdmin.class") == null) {
      throw new IllegalArgumentException(
          "this command needs io.pekkoraft:pekko-raft-journal-plugin on the class path");
    }
    Duration timeout = wait == null ? defaultWait() : wait;
    try (ArteryConnection connection = ArteryConnection.open(member, config, timeout)) {
      return runIn(new JournalSession(connection, member, timeout, console));
    }
  }

  @Override
  protected final boolean printsData() {
    return true;
  }
}
