package io.pekkoraft.cli.offline;

import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.SignalGuard;
import io.pekkoraft.cluster.LostMajority;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft recover}. */
@Command(
    name = "recover",
    description = {
      "Recover groups that have permanently lost their majority.",
      "It shows which data has survived and which may be lost, and asks before it changes anything."
          + " The present data directory is kept under another name. Read"
          + " docs/operations/lost-majority.md first."
    },
    footer = {
      "  raft recover data/a",
      "  raft recover /var/lib/raft /mnt/copy-of-c",
      "  raft recover data/a --group journal-2-of-4"
    })
public final class RecoverCommand extends RebuildCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "DIR",
      description =
          "The data directory of the stopped node that will restart the groups, followed by the"
              + " data directories of other surviving nodes (copies work too).")
  List<Path> directories = new ArrayList<>();

  @Option(
      names = "--into",
      paramLabel = "NEW",
      description =
          "Write the new data directory here, and leave the present data directory in place.")
  @Nullable Path into;

  @Option(
      names = "--empty",
      description = "With --group: discard all data of the group, and restart the group empty.")
  boolean empty;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  @Override
  int rebuild(Console console) throws IOException {
    if (empty && groups.isEmpty()) {
      throw new IllegalArgumentException("--empty needs --group NAME");
    }
    Path target = into == null ? null : into.toAbsolutePath();
    if (target != null) {
      LostMajority.requireEmpty(target);
    }
    try (LostMajority lost =
        console.during(
            () -> "reading the logs",
            () -> LostMajority.of(directories, groups, empty, console.err()))) {
      lost.describe().forEach(console::say);
      console.say("");
      console.say("plan: '" + lost.node() + "' starts these groups anew, as their only member");
      console.say(
          target == null
              ? "  its present data directory is kept as " + lost.kept()
              : "  its new data directory is " + target + "; nothing else changes");
      console.say(
          groups.isEmpty()
              ? "  the other nodes cannot rejoin with their current data directories: stop any"
                  + " that are still running"
              : "  all other groups keep their data and their members");
      if (!groups.isEmpty()) {
        console.say(REPLACES_RUNNING.formatted(groups));
      }
      if (!yes && !console.isConfirmed()) {
        return console.fail(
            RequestFailedException.refused("NotConfirmed", "the answer was not yes"),
            List.of("nothing was changed"));
      }
      console.progress("writing the new data directory");
      SecureRandom random = new SecureRandom();
      SignalGuard.writing(() -> {
        if (target == null) {
          lost.recoverInPlace(random::nextLong);
        } else {
          lost.recoverInto(target, random::nextLong);
        }
        return lost;
      });
      console.say("");
      console.note(OLD_HOLDERS);
      console.note("If the state is in a database, give each joining member an empty store.");
      console.result(
          Map.of(
              "node",
              lost.node().toString(),
              "directory",
              (target == null ? directories.get(0) : target).toString()),
          "done: start '"
              + lost.node()
              + "', which leads alone"
              + (target == null ? "" : ", with " + target + " as its data directory")
              + (groups.isEmpty()
                  ? ". Then let the others join, " + OTHERS_JOIN
                  : ". " + OTHERS_REJOIN));
      return DONE;
    }
  }
}
