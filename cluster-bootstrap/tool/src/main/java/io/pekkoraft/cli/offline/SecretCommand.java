package io.pekkoraft.cli.offline;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.transport.tls.GroupSecret;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code raft secret}. */
@Command(
    name = "secret",
    description = {
      "Print a new random secret for a group.",
      "Give it to all members and clients, and to this tool, in PEKKO_RAFT_SECRET or in the file"
          + " PEKKO_RAFT_SECRET_FILE. Whoever has it can read, change and erase all data."
    },
    footer = "  raft secret > raft-secret")
public final class SecretCommand extends Subcommand {
  @Override
  protected int run(Console console) {
    String secret = GroupSecret.random();
    console.result(Map.of("secret", secret), secret);
    return DONE;
  }
}
