package io.pekkoraft.cli.store;

import io.pekkoraft.cli.command.Console;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft get}. */
@Command(
    name = "get",
    description = {
      "Print the value of a key.",
      "The value is printed byte for byte. The exit code is 1 if there is no such key."
    },
    footer = {"  raft get greeting", "  raft get --map prices tea --json"})
public final class GetCommand extends KeyCommand {
  @Parameters(paramLabel = "KEY", description = "The key.")
  String key = "";

  @Option(
      names = "--stale",
      description =
          "Read one node's local state. This needs no majority, and may miss confirmed writes.")
  boolean stale;

  @Override
  protected int run(Console console) throws IOException {
    Entry entry = keys(console).get(key(key), stale ? "?consistency=local" : "");
    if (console.isJson()) {
      console.result(entry.json(), List.of());
    } else {
      console.out().writeBytes(Objects.requireNonNull(entry.value()));
      console.out().print(console.isTerminal() ? System.lineSeparator() : "");
    }
    return console.out().checkError() ? NOT_DONE : DONE;
  }
}
