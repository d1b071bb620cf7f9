package io.pekkoraft.cli.group;

import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.cli.admin.Admin;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.observe.StatusTexts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raft effects}. */
@Command(
    name = "effects",
    description = {
      "List the effects of an application that wait to be carried out, or give some up.",
      "It asks the leader, and shows the 100 oldest."
    },
    footer = {
      "  raft effects --member 10.0.0.1:2551",
      "  raft effects --member 10.0.0.1:2551 --group orders --give-up 9e3779b97f4a7c16-17-0"
    })
public final class EffectsCommand extends GroupCommand {

  private record Row(String id, long ageSeconds, int failures, String lastFailure) {}

  @Option(
      names = "--give-up",
      split = ",",
      paramLabel = "ID",
      description = "Remove this effect for good, so that it is not tried again.")
  List<String> giveUp = new ArrayList<>();

  @Override
  int run(Console console, Group group) {
    if (!giveUp.isEmpty()) {
      Admin leader = leader(group);
      for (String id : giveUp) {
        if (id.isBlank()) {
          throw new IllegalArgumentException("--give-up needs the id of an effect");
        }
        var unused = leader.effects(id);
        console.say("gave up " + id);
      }
    }
    return view(group).print(console);
  }

  /** Effects of different groups can have the same id, so giving one up needs one group. */
  @Override
  int runWithSeveral(Console console, ProcessGroups process) {
    if (giveUp.isEmpty()) {
      return GroupView.ofEach(process, process.all(), EffectsCommand::view).print(console);
    }
    String only =
        process
            .only()
            .orElseThrow(
                () -> new IllegalArgumentException("name the effect's group with --group"));
    return run(console, process.one(only));
  }

  private static Admin leader(Group group) {
    return survey(group).leaderFirst().get(0).admin();
  }

  private static GroupView view(Group group) {
    WaitingEffects effects;
    try {
      effects = leader(group).effects("");
    } catch (RequestFailedException failed) {
      return GroupView.failed(failed, failed.detail());
    }
    List<Row> rows = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    lines.add(effects.count() == 0 ? "no effect waits" : line("id", "age", "failures", "last"));
    for (WaitingEffects.Entry one : effects.oldest()) {
      rows.add(new Row(one.id(), one.age().toSeconds(), one.failures(), one.lastFailure()));
      lines.add(line(one.id(), StatusTexts.duration(one.age()), one.failures(), one.lastFailure()));
    }
    if (effects.count() > rows.size()) {
      lines.add("and " + (effects.count() - rows.size()) + " newer ones");
    }
    return new GroupView(Map.of("count", effects.count(), "effects", rows), lines, true);
  }

  private static String line(Object... columns) {
    return String.format(Locale.ROOT, "%-30s %-9s %-9s %s", columns).stripTrailing();
  }
}
