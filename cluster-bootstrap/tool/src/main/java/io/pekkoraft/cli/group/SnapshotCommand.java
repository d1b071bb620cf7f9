package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code raft snapshot}. */
@Command(
    name = "snapshot",
    description = {
      "Write a snapshot now, which shortens the log.",
      "It asks each node of the local cluster, or each node given with --node."
    },
    footer = {"  raft snapshot", "  raft snapshot --node 10.0.0.1:8080,10.0.0.2:8080"})
public final class SnapshotCommand extends GroupCommand {

  /**
   * @param index the index of the snapshot's last entry; null if there is an error
   */
  private record Row(String id, @Nullable Long index, String error) {}

  /**
   * Waits for each node's status as long as for any other request, so that a slow node is not
   * skipped.
   */
  @Override
  Duration defaultTimeout() {
    return NodeClient.TIMEOUT;
  }

  @Override
  int run(Console console, Group group) {
    Survey survey = group.surveyUntil(node -> isOneNode());
    List<Row> rows = new ArrayList<>();
    for (Node node : listed(survey)) {
      // The nodes write their snapshots one at a time, so that only one of them is slowed down.
      rows.add(
          node.answers()
              ? snapshot(console, node)
              : new Row(node.name(), null, survey.silence(node)));
    }
    console.result(
        Map.of("snapshots", rows),
        rows.stream()
            .map(row ->
                row.id()
                    + "  "
                    + (row.index() == null
                        ? row.error()
                        : "has a snapshot up to entry " + row.index()))
            .toList());
    boolean any = rows.stream().anyMatch(row -> row.index() != null);
    boolean all =
        rows.stream().allMatch(row -> row.index() != null || keepsNoState(row.id(), survey));
    return any && all ? DONE : NOT_DONE;
  }

  private static Row snapshot(Console console, Node node) {
    try {
      return new Row(
          node.name(),
          console.during(() -> node.name() + " is writing a snapshot", node.admin()::snapshot),
          "");
    } catch (RequestFailedException failed) {
      return new Row(node.name(), null, failed.detail());
    }
  }

  private static boolean keepsNoState(String id, Survey survey) {
    return survey.isNonMember(id) || survey.status(id).filter(NodeStatus::witness).isPresent();
  }
}
