package io.pekkoraft.cli.store;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Download;
import io.pekkoraft.cli.admin.JsonFields;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft watch}. */
@Command(
    name = "watch",
    description = {
      "Print the changes of a map as they happen.",
      "If a node fails, the watch goes on at another one, and no change is lost or repeated. It"
          + " ends with the exit code 1 if the group no longer retains the changes that the"
          + " watch needs."
    },
    footer = {"  raft watch --map services mail-", "  raft watch --map services --existing --json"})
public final class WatchCommand extends KeyCommand {
  /**
   * Longer than 15 seconds, because a healthy node sends a line at least that often, even if no key
   * changes.
   */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "Watch only the keys that begin with PREFIX.")
  String prefix = "";

  @Option(names = "--existing", description = "Print the present keys first.")
  boolean existing;

  @Option(
      names = "--cursor",
      paramLabel = "CURSOR",
      description = "Resume after this cursor, taken from the output of an earlier watch --json.")
  String cursor = "";

  @Option(names = "--count", paramLabel = "N", description = "End after N changes.")
  long remaining = Long.MAX_VALUE;

  @Override
  protected int run(Console console) throws IOException {
    if (map == null) {
      throw new IllegalArgumentException(
          "only maps can be watched: add --map NAME here, and to the commands that write the keys");
    }
    if (existing && !cursor.isEmpty()) {
      throw new IllegalArgumentException("give either --existing or --cursor");
    }
    Keys keys = keys(console, Duration.ofSeconds(60));
    if (existing) {
      cursor = keys.list(prefix, entry -> print(console, entry.json(), line(entry)));
    }
    while (remaining > 0) {
      String target =
          "/watch/%s?prefix=%s%s"
              .formatted(
                  NodeClient.encoded(keys.map()),
                  NodeClient.encoded(prefix),
                  cursor.isEmpty() ? "" : "&cursor=" + NodeClient.encoded(cursor));
      try (Download lines =
          keys.store()
              .call(
                  Deadline.in(keys.retryTimeout()),
                  client -> client.send(client.request(target).timeout(READ_TIMEOUT)))) {
        cursor = cursor.isEmpty() ? lines.header("Raft-Cursor") : cursor;
        String interruption = follow(console, lines);
        if (remaining > 0) {
          console.say("resuming the watch from " + cursor + ", because the node " + interruption);
          keys.store().forgetCurrentNode();
          Deadline.in(READ_TIMEOUT).pause();
        }
      }
    }
    return DONE;
  }

  /** Prints changes until the stream ends, and returns the reason for the end. */
  private String follow(Console console, Download lines) {
    try {
      String line;
      while (remaining > 0 && (line = lines.line()) != null) {
        JsonFields change = JsonFields.parse(line).require("cursor");
        if (change.text("outcome").equals("Forgotten")) {
          throw RequestFailedException.refused(
              "Forgotten",
              "the changes after " + cursor + " are no longer known; start again with --existing");
        }
        cursor = change.text("cursor");
        if (change.has("key")) {
          Entry entry = Entry.of(change);
          Map<String, @Nullable Object> json = entry.json();
          json.put("cursor", cursor);
          print(console, json, line(entry));
          remaining--;
        }
      }
      return "closed the stream";
    } catch (RequestFailedException failed) {
      if (!failed.isTemporary()) {
        throw failed;
      }
      return failed.detail();
    }
  }

  private static String line(Entry entry) {
    return entry.value() == null ? "delete\t" + entry.keyOnOneLine() : "put\t" + entry.onOneLine();
  }
}
