package io.pekkoraft.cli.store;

import io.pekkoraft.cli.command.Console;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft list}. */
@Command(
    name = "list",
    description = {
      "List keys in order.",
      "The list includes every write that was confirmed before the command began."
    },
    footer = {"  raft list sessions/", "  raft list --map prices --values"})
public final class ListCommand extends KeyCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "List only the keys that begin with PREFIX.")
  String prefix = "";

  @Option(
      names = "--values",
      description = "Print a tab and the value after each key. JSON always has the values.")
  boolean values;

  @Override
  protected int run(Console console) throws IOException {
    keys(console)
        .list(
            prefix,
            entry ->
                print(console, entry.json(), values ? entry.onOneLine() : entry.keyOnOneLine()));
    return DONE;
  }
}
