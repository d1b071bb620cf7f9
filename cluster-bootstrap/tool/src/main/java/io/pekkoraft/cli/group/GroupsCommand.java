package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.ArteryConnection;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.observe.GroupsSummary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raft groups}. */
@Command(
    name = "groups",
    description = {
      "Summarize the groups in one process of an application.",
      "It counts the groups and their leaders, and names the ten that need attention most.",
      "The exit code is 1 if a member in that process has stopped or knows no leader."
    },
    footer = {"  raft groups --member 10.0.0.1:2551", "  raft groups --member 10.0.0.1:2551 --all"})
public final class GroupsCommand extends Subcommand {

  @Option(
      names = "--member",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The Artery address of the process (pekko.remote.artery.canonical).")
  String member = "";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "The application's configuration, if its Artery uses TLS. Default: the application.conf"
              + " on the class path.")
  @Nullable Path config;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for each answer. Default and maximum: 10.")
  Duration timeout = Duration.ofSeconds(10);

  @Option(names = "--all", description = "List every group. Implied by --json.")
  boolean all;

  @Override
  protected int run(Console console) {
    try (ArteryConnection connection = ArteryConnection.open(member, config, timeout)) {
      GroupsSummary summary = connection.summary(member);
      console.result(
          Map.of(
              "leaders",
              summary.leaders(),
              "groups",
              summary.groups().stream().map(GroupsSummary.Row::fields).toList()),
          lines(summary));
      long failing =
          summary.count(GroupsSummary.Condition.STOPPED)
              + summary.count(GroupsSummary.Condition.LEADERLESS);
      return failing == 0 ? DONE : NOT_DONE;
    }
  }

  private List<String> lines(GroupsSummary summary) {
    List<String> lines = new ArrayList<>(List.of(summary.headline()));
    if (!summary.leaders().isEmpty()) {
      lines.add(
          summary.leaders().entrySet().stream()
              .map(leader -> leader.getKey() + " leads " + leader.getValue())
              .collect(Collectors.joining(", ")));
    }
    boolean listsAll = all || summary.groups().size() <= GroupNames.FEW;
    List<GroupsSummary.Row> rows = listsAll ? summary.groups() : summary.troubled();
    int shown = listsAll ? rows.size() : Math.min(rows.size(), GroupNames.FEW);
    rows.subList(0, shown).forEach(row -> lines.add(line(row)));
    if (shown < rows.size()) {
      lines.add("  and " + (rows.size() - shown) + " more; --all lists every group");
    }
    return lines;
  }

  private static String line(GroupsSummary.Row row) {
    return "  %s  %s  leader %s%s"
        .formatted(
            row.name(),
            row.condition().label(),
            row.leader().isEmpty() ? "none" : row.leader(),
            row.problem().isEmpty() ? "" : "  (" + row.problem() + ")");
  }
}
