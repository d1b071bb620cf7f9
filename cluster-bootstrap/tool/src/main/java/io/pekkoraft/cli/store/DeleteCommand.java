package io.pekkoraft.cli.store;

import io.pekkoraft.cli.command.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft delete}. */
@Command(
    name = "delete",
    description = {
      "Delete a key, or all keys with a prefix.",
      "It is not an error if there is no such key."
    },
    footer = {
      "  raft delete greeting",
      "  raft delete --prefix sessions/",
      "  raft delete --map prices --all"
    })
public final class DeleteCommand extends KeyCommand {
  @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
  @Nullable String key;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Delete all keys that begin with PREFIX.")
  @Nullable String prefix;

  @Option(names = "--all", description = "Delete all keys.")
  boolean all;

  @Mixin RevisionOptions revision = new RevisionOptions();

  @Override
  protected int run(Console console) throws IOException {
    if ((key == null ? 0 : 1) + (prefix == null ? 0 : 1) + (all ? 1 : 0) != 1) {
      throw new IllegalArgumentException("give one of KEY, --prefix and --all");
    }
    if (key != null) {
      long index = keys(console).delete(key(key), conditions(revision, null));
      console.result(Map.of("key", key, "index", index), "OK");
      return DONE;
    }
    if (!revision.parameters().isEmpty()) {
      throw new IllegalArgumentException("--if and --epoch can be used only with a single key");
    }
    if (prefix != null && prefix.isEmpty()) {
      throw new IllegalArgumentException("the prefix is empty; --all deletes all keys");
    }
    Keys keys = keys(console, Duration.ofSeconds(60));
    long deleted =
        console.during(
            () -> "deleting", () -> keys.deleteAll(Objects.requireNonNullElse(prefix, "")));
    console.result(Map.of("deleted", deleted), deleted + " deleted");
    return DONE;
  }
}
