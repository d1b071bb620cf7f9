package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Membership;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code raft members}. */
@Command(
    name = "members",
    description = "List the members with their roles and replication progress.",
    footer = {"  raft members", "  raft members --member 10.0.0.1:2551 --group orders"})
public final class MembersCommand extends GroupCommand {

  /**
   * @param http the member's HTTP address, or empty if it is unknown
   * @param appliedIndex null if the member did not answer
   */
  private record Row(
      String id,
      Membership.Part part,
      String address,
      String http,
      Membership.@Nullable Progress progress,
      @Nullable Long appliedIndex) {}

  @Override
  int run(Console console, Group group) {
    return view(group).print(console);
  }

  @Override
  int runWithSeveral(Console console, ProcessGroups process) {
    return GroupView.ofEach(process, process.all(), this::view).print(console);
  }

  private GroupView view(Group group) {
    Survey survey = group.survey();
    Membership members = survey.members().orElse(null);
    if (members == null) {
      String line =
          Survey.advised(
              "no node answers, or none that is a member: see raft status", listed(survey));
      return GroupView.failed(
          survey.answering().isEmpty()
              ? survey.noAnswer()
              : RequestFailedException.refused("NoGroup", line),
          line);
    }
    boolean overHttp = member.isEmpty();
    List<Row> rows = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    lines.add(line("id", "part", "log", "has applied", "at", overHttp ? "HTTP" : ""));
    for (Membership.Entry entry : members.members()) {
      Optional<Node> node = survey.node(entry.id());
      Long applied = node.flatMap(Node::status).map(NodeStatus::appliedIndex).orElse(null);
      String http = overHttp ? node.map(known -> known.admin().address()).orElse("") : "";
      String address =
          node.filter(known -> !overHttp && !entry.address().isEmpty())
              .map(known -> known.admin().address())
              .orElse(entry.address());
      rows.add(new Row(entry.id(), entry.part(), address, http, entry.progress(), applied));
      lines.add(
          line(
              entry.id(),
              entry.part().name().toLowerCase(Locale.ROOT),
              entry.progress() == null ? "?" : entry.progress().inWords(),
              node.isEmpty() ? "?" : Objects.toString(applied, "no answer"),
              address.substring(address.indexOf('@') + 1),
              node.isEmpty() ? "?" : http));
    }
    if (members.changing()) {
      lines.add("The members are changing.");
    }
    if (!members.autopilot().isEmpty()) {
      lines.add("autopilot: " + members.autopilot());
    }
    return new GroupView(
        Map.of("members", rows, "changing", members.changing(), "autopilot", members.autopilot()),
        lines,
        true);
  }

  private static String line(Object... columns) {
    return String.format(Locale.ROOT, "%-8s %-8s %-20s %-12s %-22s %s", columns).stripTrailing();
  }
}
