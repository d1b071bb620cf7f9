package io.pekkoraft.cli.group;

import io.pekkoraft.admin.health.Health;
import io.pekkoraft.admin.health.HealthVerdict;
import io.pekkoraft.admin.health.NodesHealth;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.observe.GroupNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;

/** {@code raft health}. */
@Command(
    name = "health",
    description = {
      "Say whether the group can take writes.",
      "The exit code is 0 if a write can succeed, even while a member is missing, and 1 otherwise.",
      "With --member, it checks all groups of that process, and the least healthy group determines"
          + " the exit code. The code is also 1 if any node is unable to run its entities, or if an"
          + " exception has stopped a singleton."
    },
    footer = {
      "  raft health --node 10.0.0.1:8080,10.0.0.2:8080",
      "  raft health --json | jq -r .level"
    })
public final class HealthCommand extends GroupCommand {

  @Override
  int run(Console console, Group group) {
    return report(console, group.survey().health(), new NodesHealth(List.of()));
  }

  @Override
  int runWithAll(Console console, ProcessGroups process) {
    return process.areSeveral()
        ? report(
            console,
            ProcessGroups.inEach(process.all(), (name, group) -> group.survey().health()),
            process.nodes())
        : report(console, process.one("").survey().health(), process.nodes());
  }

  private static int report(Console console, Health group, NodesHealth nodes) {
    return print(console, group, lines("", group), Map.of(), nodes);
  }

  /**
   * Prints the health of several groups. The first line and the JSON have the same format as for a
   * single group. Their headline is that of the least healthy group.
   */
  static int report(Console console, Map<String, Health> groups, NodesHealth nodes) {
    List<Map.Entry<String, Health>> worstFirst = new ArrayList<>(groups.entrySet());
    worstFirst.sort(
        Comparator.comparing(
            group -> group.getValue().verdict().level(), Comparator.reverseOrder()));
    HealthVerdict verdict = summary(worstFirst);

    List<String> lines = new ArrayList<>(List.of(verdict.sentence()));
    worstFirst.stream()
        .limit(GroupNames.FEW)
        .forEach(group -> lines.addAll(lines(group.getKey() + ": ", group.getValue())));
    if (groups.size() > GroupNames.FEW) {
      lines.add("and " + (groups.size() - GroupNames.FEW) + " more; --json lists every group");
    }

    List<Health.Problem> problems = new ArrayList<>();
    Map<String, Object> byName = new LinkedHashMap<>();
    groups.forEach((name, health) -> {
      byName.put(name, health.fields());
      for (Health.Problem problem : health.problems()) {
        problems.add(new Health.Problem(problem.members(), name + ": " + problem.text()));
      }
    });
    return print(console, new Health(verdict, problems), lines, Map.of("groups", byName), nodes);
  }

  /**
   * Prints the overall health, which is the worse of the groups' health and the nodes' health. Then
   * prints the nodes' problems and the lines about each group.
   */
  private static int print(
      Console console,
      Health groups,
      List<String> linesOfGroups,
      Map<String, Object> moreFields,
      NodesHealth nodes) {
    HealthVerdict verdict =
        nodes
            .verdict()
            .filter(ofNodes -> ofNodes.level().compareTo(groups.verdict().level()) > 0)
            .orElse(groups.verdict());
    List<Health.Problem> problems = new ArrayList<>(nodes.problems());
    // A set, because a member often has the same problem in each of its groups.
    Set<String> lines = new LinkedHashSet<>(lines("", new Health(verdict, problems)));
    lines.addAll(linesOfGroups);

    problems.addAll(groups.problems());
    Map<String, Object> json = new Health(verdict, problems).fields();
    json.put("writable", groups.verdict().writable()); // A failing node does not stop the others.
    json.putAll(moreFields);
    if (!nodes.rows().isEmpty()) {
      json.put("nodes", nodes.fields());
    }
    console.result(json, List.copyOf(lines));
    return verdict.writable() ? DONE : NOT_DONE;
  }

  private static HealthVerdict summary(List<Map.Entry<String, Health>> worstFirst) {
    HealthVerdict worst = worstFirst.get(0).getValue().verdict();
    List<String> names =
        worstFirst.stream()
            .filter(group -> group.getValue().verdict().level() == worst.level())
            .map(Map.Entry::getKey)
            .toList();
    return new HealthVerdict(
        worst.level(),
        worst.headline(),
        "%s of %s groups %s %s: %s."
            .formatted(
                names.size(),
                worstFirst.size(),
                names.size() == 1 ? "is" : "are",
                worst.level().name().toLowerCase(Locale.ROOT),
                GroupNames.brief(names)));
  }

  private static List<String> lines(String prefix, Health health) {
    List<String> lines = new ArrayList<>(List.of(prefix + health.verdict().sentence()));
    for (Health.Problem problem : health.problems()) {
      lines.add("  " + String.join(", ", problem.members()) + ": " + problem.text());
    }
    return lines;
  }
}
