package io.pekkoraft.cli.group;

import io.pekkoraft.admin.health.Health;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code raft status}. Without {@code --check}, it exits with 0 even if the group has no majority.
 */
@Command(
    name = "status",
    description = {
      "Show the role, the term and the leader of each node; --json adds the nodes' versions.",
      "It shows all members, sorted by id. If a single --node is given, it shows that node.",
      "The exit code is 0 if any node answers. With --check it is 0 only if a write can succeed."
    },
    footer = {"  raft status --all --node 10.0.0.1:8080", "  raft status --check --json"})
public final class StatusCommand extends GroupCommand {
  @Option(
      names = "--check",
      description = "Add the health of each group, and exit with 1 if no write can succeed.")
  boolean check;

  @Option(
      names = "--all",
      description =
          "Show all members, even if a single --node is given. Implied by --check and --json.")
  boolean all;

  /**
   * @param status null if the status request failed
   * @param error the reason for the failure, or empty
   */
  private record Row(String id, String address, @Nullable NodeStatus status, String error) {
    String inWords() {
      if (status == null) {
        return id + "  " + error;
      }
      return "%s  %s  term %d  leader %s%s"
          .formatted(
              status.node(),
              status.role(),
              status.term(),
              status.leader().isEmpty() ? "none" : status.leader(),
              status.reason().isEmpty() ? "" : "  (" + status.reason() + ")");
    }
  }

  @Override
  int run(Console console, Group group) {
    return view(console, group, new ArrayList<>()).print(console);
  }

  /** The least healthy group determines the exit code and the JSON's top-level {@code health}. */
  @Override
  int runWithSeveral(Console console, ProcessGroups process) {
    Collection<Health> verdicts = new ConcurrentLinkedQueue<>();
    GroupView each =
        GroupView.ofEach(process, process.all(), group -> view(console, group, verdicts));
    Map<String, Object> json = new LinkedHashMap<>(each.json());
    verdicts.stream()
        .max(Comparator.comparing(health -> health.verdict().level()))
        .ifPresent(worst -> json.put("health", worst.fields()));
    return new GroupView(json, each.lines(), each.isGood()).print(console);
  }

  /**
   * @param verdicts the collection to which the group's health is added if {@code --check} is given
   */
  private GroupView view(Console console, Group group, Collection<Health> verdicts) {
    return all || check || console.isJson() || !isOneNode()
        ? ofAll(group.survey(), verdicts)
        : ofNamed(group.surveyUntil(Node::named));
  }

  private static Row row(Node node, Survey survey) {
    String error = node.answers() ? "" : survey.silence(node);
    return new Row(node.name(), node.admin().address(), node.status().orElse(null), error);
  }

  private static GroupView ofNamed(Survey survey) {
    List<String> lines = survey.named().stream().map(node -> row(node, survey).inWords()).toList();
    return new GroupView(Map.of(), lines, !survey.answering().isEmpty());
  }

  private GroupView ofAll(Survey survey, Collection<Health> verdicts) {
    Map<String, Row> rows = new TreeMap<>();
    survey.nodes().forEach(node -> rows.put(node.name(), row(node, survey)));
    survey.leaderFirst().stream()
        .limit(1)
        .flatMap(node -> node.status().orElseThrow().members().stream())
        .forEach(id ->
            rows.putIfAbsent(id, new Row(id, "", null, "is not asked: its address is unknown")));

    Map<String, Object> json = new LinkedHashMap<>();
    json.put("leader", survey.leader());
    json.put("members", List.copyOf(rows.values()));
    List<String> lines = new ArrayList<>(rows.values().stream().map(Row::inWords).toList());
    boolean good = !survey.answering().isEmpty();
    if (check) {
      Health health = survey.health();
      verdicts.add(health);
      json.put("health", health.fields());
      lines.add(health.verdict().sentence());
      good = health.verdict().writable();
    }
    return new GroupView(json, lines, good);
  }
}
