package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Health;
import io.pekkoraft.cli.command.Console;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code raft health}. */
@Command(
    name = "health",
    description = {
      "Say whether the group can take writes.",
      "The exit code is 0 if a write can succeed, even while a member is missing, and 1 if none"
          + " can."
    },
    footer = {
      "  raft health --node 10.0.0.1:8080,10.0.0.2:8080",
      "  raft health --json | jq -r .level"
    })
public final class HealthCommand extends GroupCommand {

  @Override
  int run(Console console, Group group) {
    Health health = Health.of(group.survey());
    List<String> lines = new ArrayList<>(List.of(health.verdict().sentence()));
    health
        .problems()
        .forEach(
            problem ->
                lines.add("  " + String.join(", ", problem.members()) + ": " + problem.text()));
    console.result(json(health), lines);
    return health.verdict().writable() ? DONE : NOT_DONE;
  }

  /** Returns the fields of {@code GET /health}. */
  static Map<String, Object> json(Health health) {
    Map<String, Object> json = new LinkedHashMap<>(health.verdict().fields());
    json.put("problems", health.problems());
    return json;
  }
}
