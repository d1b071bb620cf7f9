package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft backup}. */
@Command(
    name = "backup",
    description = {
      "Save a backup while the group runs.",
      "The backup holds all confirmed writes, so it needs a majority."
    },
    footer = {"  raft backup kv.backup", "  raft backup last-resort.backup --stale"})
public final class BackupCommand extends GroupCommand {
  @Parameters(paramLabel = "FILE", description = "The file to write. It must not exist.")
  Path file = Path.of("");

  @Option(
      names = "--stale",
      description =
          "Save the state of one member without a majority. Confirmed writes may be missing.")
  boolean stale;

  @Override
  int run(Console console, Group group) {
    if (Files.exists(file)) {
      throw new IllegalArgumentException(file + " exists already");
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null && !Files.isDirectory(directory)) {
      throw new IllegalArgumentException("there is no directory " + directory);
    }
    Survey survey = survey(group);
    List<String> reasons = new ArrayList<>();
    String outcome = RequestFailedException.NO_ANSWER;
    for (Node node : stale ? fullestFirst(survey) : survey.leaderFirst()) {
      AtomicLong received = new AtomicLong();
      try {
        report(
            console,
            node,
            console.during(
                () ->
                    "backup from %s: %d MiB received".formatted(node.name(), received.get() >> 20),
                () -> node.admin().backup(file, stale, received)));
        return DONE;
      } catch (RequestFailedException failed) {
        outcome = failed.outcome();
        reasons.add("at " + node.name() + ", " + failed.detail());
      } catch (IOException failed) {
        throw RequestFailedException.refused(
            "NotWritten", file + " cannot be written: " + failed.getMessage());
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
      console.say("It is of a member that does not lead: later writes may be missing.");
      console.note(
          "Writes that were confirmed before the backup began are missing only if that member runs"
              + " an older build.");
    }
  }
}
