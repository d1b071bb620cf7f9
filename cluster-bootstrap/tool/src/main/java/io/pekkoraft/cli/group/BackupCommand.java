package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.ArteryConnection;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.SignalGuard;
import io.pekkoraft.cluster.backup.BackupDriver;
import io.pekkoraft.cluster.backup.BackupProgress;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft backup}. */
@Command(
    name = "backup",
    description = {
      "Save a backup while the groups run, or verify one.",
      "Given a directory, it writes a set with one backup of each group, and fetches only the"
          + " data that earlier sets in the directory lack. A backup holds all confirmed writes,"
          + " so it needs a majority."
    },
    footer = {
      "  raft backup /var/backups/shop --member shop-1:2551 --keep 7",
      "  raft backup --verify /var/backups/shop",
      "  raft backup kv.backup",
      "  raft backup last-resort.backup --stale"
    })
public final class BackupCommand extends GroupCommand {
  @Parameters(
      paramLabel = "FILE",
      description = "A directory for sets of backups. For the server, this may also be a new file.")
  Path file = Path.of("");

  @Option(
      names = "--stale",
      description =
          "Save the state of one member without a majority. Confirmed writes may be missing.")
  boolean stale;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "Keep only the newest N sets that raft backup has written to the directory. Default:"
              + " all.")
  int keep = Integer.MAX_VALUE;

  @Option(
      names = "--verify",
      description = "Check the existing backups that a restore from FILE would use. Write nothing.")
  boolean verify;

  @Override
  protected int run(Console console) throws IOException {
    if (verify) {
      if (stale || keep != Integer.MAX_VALUE || !groupName.isEmpty()) {
        throw new IllegalArgumentException(
            "--verify cannot be combined with --stale, --keep or --group");
      }
      return BackupCheck.run(console, file);
    }
    if (keep < 1) {
      throw new IllegalArgumentException("--keep must be 1 or more");
    }
    if (!member.isEmpty()) {
      return SignalGuard.writing(() -> fetchSet(console));
    }
    return super.run(console);
  }

  private int fetchSet(Console console) {
    if (!groupName.isEmpty()) {
      throw new IllegalArgumentException(
          "a backup set always covers all groups of the application: omit --group");
    }
    if (!Files.isDirectory(file)) {
      throw new IllegalArgumentException(
          "an application is backed up into a directory, and there is none at "
              + file
              + ": create or mount it");
    }
    var order =
        new BackupDriver.Order(
            file,
            true,
            stale ? BackupDriver.Tolerance.ALL_GROUPS : BackupDriver.Tolerance.NONE,
            keep);
    BackupProgress progress = new BackupProgress();
    try (ArteryConnection connection = ArteryConnection.open(member, config, wait)) {
      BackupDriver.Written written =
          console.during(progress::toString, () -> connection.backUp(member, order, progress));
      return report(console, written, progress.fetchedBytes());
    }
  }

  @Override
  int run(Console console, Group group) throws IOException {
    return SignalGuard.writing(
        () -> Files.isDirectory(file) ? saveSet(console, group) : saveFile(console, group));
  }

  private int saveFile(Console console, Group group) {
    if (Files.exists(file)) {
      throw new IllegalArgumentException(file + " exists already");
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null && !Files.isDirectory(directory)) {
      throw new IllegalArgumentException("there is no directory " + directory);
    }
    if (keep != Integer.MAX_VALUE) {
      throw new IllegalArgumentException("--keep needs a directory, and there is none at " + file);
    }
    Saved saved = save(console, group, file);
    report(console, saved.node(), saved.header());
    return DONE;
  }

  /**
   * Fetches a backup of the server's only group over HTTP, and writes it as a backup set (a
   * directory with the backup and a manifest).
   */
  private int saveSet(Console console, Group group) throws IOException {
    BackupSets sets = BackupSets.in(file);
    Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Path directory = sets.begin(time, true);
    boolean isFinished = false;
    try {
      Path unnamed = directory.resolve("unnamed");
      Saved saved = save(console, group, unnamed);
      GroupIdentity identity = saved.header().group();
      sets.requireSameHistory(Map.of(identity.group(), identity), Set.of());
      Files.move(unnamed, BackupSet.file(directory, identity.group()));
      NodeId source = NodeId.of(saved.node().status().orElseThrow().node());
      BackupSet set =
          new BackupSet(
              directory,
              time,
              !stale,
              Map.of(identity.group(), BackupSet.Entry.of(saved.header(), source, false)),
              stale ? List.of(identity.group() + " has a possibly stale backup") : List.of());
      set.writeManifest();
      isFinished = true;
      return report(
          console,
          new BackupDriver.Written(set, sets.deleteOld(set, keep)),
          saved.header().length());
    } catch (IOException failed) {
      throw RequestFailedException.refused(
          "NotWritten", "no set was written to " + file + ": " + failed.getMessage());
    } finally {
      if (!isFinished) {
        BackupSets.delete(directory);
      }
      sets.deleteUnfinished(directory, isFinished);
    }
  }

  private static int report(Console console, BackupDriver.Written written, long fetched) {
    BackupSet set = written.set();
    List<String> warnings =
        Stream.concat(set.notes().stream(), written.troubles().stream()).distinct().toList();
    warnings.forEach(warning -> console.say("warning: " + warning));
    console.result(
        Map.of(
            "set",
            set.directory().toString(),
            "complete",
            set.isComplete(),
            "groups",
            List.copyOf(set.groups().keySet()),
            "fetched",
            fetched,
            "warnings",
            warnings),
        "%s is %s, with backups of %s; %d bytes were fetched"
            .formatted(
                set.directory(),
                set.isComplete() ? "complete" : "incomplete",
                GroupNames.brief(List.copyOf(set.groups().keySet())),
                fetched));
    return DONE;
  }

  private record Saved(Node node, BackupHeader header) {}

  private Saved save(Console console, Group group, Path into) {
    Survey survey = survey(group);
    List<String> reasons = new ArrayList<>();
    String outcome = RequestFailedException.NO_ANSWER;
    for (Node node : stale ? fullestFirst(survey) : survey.leaderFirst()) {
      AtomicLong received = new AtomicLong();
      try {
        return new Saved(
            node,
            console.during(
                () ->
                    "backup from %s: %d MiB received".formatted(node.name(), received.get() >> 20),
                () -> node.admin().backup(into, stale, received)));
      } catch (RequestFailedException failed) {
        if (Thread.currentThread().isInterrupted()) {
          throw failed;
        }
        outcome = failed.outcome();
        reasons.add("at " + node.name() + ", " + failed.detail());
      } catch (IOException failed) {
        throw RequestFailedException.refused(
            "NotWritten", into + " cannot be written: " + failed.getMessage());
      }
    }
    throw RequestFailedException.refused(outcome, String.join("; ", reasons));
  }

  private static List<Node> fullestFirst(Survey survey) {
    return survey.named().stream()
        .filter(Node::answers)
        .sorted(Comparator.comparingLong(node -> -node.status().orElseThrow().appliedIndex()))
        .toList();
  }

  private void report(Console console, Node node, BackupHeader header) {
    long index = header.last().index();
    console.result(
        Map.of(
            "file",
            file.toString(),
            "from",
            node.name(),
            "index",
            index,
            "bytes",
            header.length(),
            "stale",
            stale),
        "%s has all up to entry %d, %d bytes".formatted(file, index, header.length()));
    if (stale) {
      console.say("It is possibly stale: no majority has confirmed that it holds all writes.");
    } else if (!node.says(NodeStatus::leads)) {
      console.say("It is a backup of a member that does not lead: later writes may be missing.");
      console.note(
          "Writes that were confirmed before the backup began are missing only if that member runs"
              + " an older build.");
    }
  }
}
