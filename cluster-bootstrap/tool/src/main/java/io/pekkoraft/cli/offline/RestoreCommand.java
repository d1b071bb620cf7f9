package io.pekkoraft.cli.offline;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.SignalGuard;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.log.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft restore}. */
@Command(
    name = "restore",
    description = {
      "Write a data directory from backups.",
      "A node that starts with this directory is the only member and the leader. The other nodes"
          + " then join. See docs/operations/backup.md."
    },
    footer = {
      "  raft restore kv.backup --into /var/lib/raft --id a",
      "  raft restore /mnt/backups --into data/a --id a --replace",
      "  raft restore /mnt/backups --group journal-2-of-4 --into data/a --id a --replace"
    })
public final class RestoreCommand extends RebuildCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description =
          "A directory of backup sets (the newest complete set is used), a single set, or one"
              + " backup file for each group. A set holds one backup of each group.")
  List<Path> backups = new ArrayList<>();

  @Option(
      names = "--into",
      required = true,
      paramLabel = "DIR",
      description = "The data directory to write.")
  Path into = Path.of("");

  @Option(
      names = "--id",
      required = true,
      paramLabel = "ID",
      description = "The id of the node that will use the data directory.")
  String id = "";

  @Option(
      names = "--replace",
      description = "Continue if DIR is not empty. The old directory is kept under another name.")
  boolean replace;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "Restore the groups into a separate cluster with this name.")
  String cluster = "";

  @Override
  int rebuild(Console console) throws IOException {
    NodeId node = NodeId.of(id);
    BackedUpGroups found =
        console.during(
            () -> "checking the backups",
            () -> BackedUpGroups.of(backups, groups, why -> console.say("passed over: " + why)));
    found.describe().forEach(console::say);
    Optional<Path> kept = BackedUpGroups.kept(into);
    console.during(
        () -> "writing " + into,
        () ->
            SignalGuard.writing(() -> {
              found.restore(node, cluster, into, replace, new SecureRandom()::nextLong);
              return into;
            }));
    kept.ifPresent(before -> console.say("the data directory before is kept as " + before));
    boolean repairs = !groups.isEmpty() && kept.isPresent();
    if (repairs) {
      console.note(
          REPLACES_RUNNING.formatted(groups)
              + " To prevent that, put the kept directory back before you start the node.");
    } else if (cluster.isEmpty()) {
      console.note(
          "Writes after the backup will be lost. Stop all other nodes before you start this one. If"
              + " those nodes still work, you need no backup: rename the restored directory, and"
              + " start this node with an empty one.");
    }
    console.note(OLD_HOLDERS);
    console.result(
        Map.of("node", id, "directory", into.toString()),
        "done: start '%s' with %s as its data directory. ".formatted(node, into)
            + (repairs ? OTHERS_REJOIN : "It leads alone; the others join it, " + OTHERS_JOIN));
    if (!cluster.isEmpty()) {
      console.say("All of them need PEKKO_RAFT_CLUSTER=" + cluster);
    }
    return DONE;
  }
}
