package io.pekkoraft.cli.store;

import io.pekkoraft.admin.time.DurationText;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cli.options.NodeOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base class of the commands that read or write keys. */
abstract class KeyCommand extends Subcommand {
  @Option(
      names = "--map",
      order = 40,
      paramLabel = "NAME",
      description =
          "Use the keys of this map instead of the plain keys under the HTTP path /kv. Only maps"
              + " have watches, conditions and expiry.")
  @Nullable String map;

  @Mixin NodeOptions nodes = new NodeOptions();

  @Option(
      names = "--wait",
      order = 61,
      paramLabel = "SECONDS",
      description =
          "How long to keep trying while no node can serve the request. Default: 10 seconds, or 60"
              + " for watch and delete --prefix.")
  @Nullable Duration wait;

  @Override
  protected boolean printsData() {
    return true;
  }

  Keys keys(Console console) throws IOException {
    return keys(console, Duration.ofSeconds(10));
  }

  Keys keys(Console console, Duration defaultWait) throws IOException {
    if (map != null && (map.isEmpty() || map.contains("/"))) {
      throw new IllegalArgumentException(
          "the name of a map must have at least one character, and no slash");
    }
    return new Keys(
        new Store(nodes.group(console)), map == null ? "" : map, wait == null ? defaultWait : wait);
  }

  static String key(String key) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException("a key must have at least one character");
    }
    return key;
  }

  /** Returns the query string for the options that only maps support; empty if none is given. */
  String conditions(RevisionOptions revision, @Nullable Duration timeToLive) {
    List<String> parameters = revision.parameters();
    if (timeToLive != null) {
      parameters.add("ttl=" + DurationText.format(timeToLive));
    }
    if (!parameters.isEmpty() && map == null) {
      throw new IllegalArgumentException(
          "only the keys of a map have conditions and expiry: add --map NAME");
    }
    return parameters.isEmpty() ? "" : "?" + String.join("&", parameters);
  }

  /** Prints one item of a listing or a watch, and ends the command if standard output is closed. */
  static void print(Console console, Object json, String line) {
    console.result(json, line);
    if (console.out().checkError()) {
      throw RequestFailedException.refused("OutputClosed", "standard output is closed or full");
    }
  }
}
