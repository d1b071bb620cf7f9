package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.server.health.Health;
import io.pekkoraft.server.health.HealthVerdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code raft health}. */
@Command(
    name = "health",
    description = {
      "Say whether the group can take writes.",
      "The exit code is 0 if a write can succeed, even while a member is missing, and 1"
          + " otherwise.",
      "With --member, it checks all groups of that process, and the least healthy group"
          + " determines the exit code."
    },
    footer = {
      "  raft health --node 10.0.0.1:8080,10.0.0.2:8080",
      "  raft health --json | jq -r .level"
    })
public final class HealthCommand extends GroupCommand {

  @Override
  int run(Console console, Group group) {
    Health health = group.survey().health();
    console.result(health.fields(), lines("", health));
    return health.verdict().writable() ? DONE : NOT_DONE;
  }

  @Override
  int runWithSeveral(Console console, ProcessGroups process) {

    return report(
        console, ProcessGroups.inEach(process.all(), (name, group) -> group.survey().health()));
  }

  /**
   * Prints the health of several groups. The first line and the JSON have the same format as for a
   * single group, and use the worst group's headline.
   */
  static int report(Console console, Map<String, Health> groups) {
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
    groups.forEach(
        (name, health) -> {
          byName.put(name, health.fields());
          for (Health.Problem problem : health.problems()) {
            problems.add(new Health.Problem(problem.members(), name + ": " + problem.text()));
          }
        });
    Map<String, Object> json = new Health(verdict, problems).fields();
    json.put("groups", byName);
    console.result(json, lines);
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
