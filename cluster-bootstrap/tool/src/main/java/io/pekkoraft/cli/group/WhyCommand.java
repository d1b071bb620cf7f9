package io.pekkoraft.cli.group;

import io.pekkoraft.admin.members.Why;
import io.pekkoraft.cli.admin.Admin;
import io.pekkoraft.cli.admin.AdminReply;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.observe.StatusTexts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code raft why}. */
@Command(
    name = "why",
    description = {
      "Explain what members and clients are waiting for, and what has changed in the group"
          + " recently.",
      "It asks the leader, or all members if there is no leader. If a single --node is given, it"
          + " asks that node.",
      "It gives up if no node answers within 1.5 seconds, or within --timeout if that is longer."
    },
    footer = {"  raft why", "  raft why b"})
public final class WhyCommand extends GroupCommand {
  private static final int EVENTS_SHOWN = 20;

  /**
   * The timeout for the first answer. It is short enough for the command to end within three
   * seconds, including JVM startup.
   */
  private static final Duration FIRST_ANSWER = Duration.ofMillis(1500);

  @Parameters(arity = "0..1", paramLabel = "ID", description = "Ask this member instead.")
  String id = "";

  @Override
  int run(Console console, Group group) {
    return view(console, group, EVENTS_SHOWN).print(console);
  }

  @Override
  int runWithSeveral(Console console, ProcessGroups process) {
    Map<String, Group> groups = process.all();
    if (!id.isEmpty()) {
      Map<String, Boolean> has =
          ProcessGroups.inEach(groups, (name, group) -> group.survey().node(id).isPresent());
      groups.keySet().removeIf(name -> !has.getOrDefault(name, false));
      if (groups.isEmpty()) {
        throw new IllegalArgumentException(Change.noMember(id, has.keySet()).detail());
      }
    }
    int events = groups.size() <= GroupNames.FEW ? EVENTS_SHOWN : 1;
    return GroupView.ofEach(process, groups, group -> view(console, group, events)).print(console);
  }

  /**
   * @param events the number of recent events to show in the text output
   */
  private GroupView view(Console console, Group group, int events) {
    boolean showsAll = console.isJson() || !isOneNode();
    Survey survey =
        member.isEmpty()
            ? group.surveyUntil(
                node -> !showsAll && id.isEmpty(),
                Collections.max(List.of(FIRST_ANSWER, nodes.timeout(FIRST_ANSWER))))
            : group.survey();
    List<Node> shown = showsAll ? survey.nodes() : survey.named();
    if (survey.answering().isEmpty() && survey.node(id).isEmpty()) {
      return failed(survey.noAnswer());
    }
    List<Node> asked = asked(console, survey, shown);
    if (!asked.get(0).answers()) {
      return failed(asked.get(0).failure().at(asked.get(0)));
    }
    List<AdminReply<Why>> answers = AdminReply.ofAll(asked, Admin::why);
    List<Why> explanations = AdminReply.values(answers);
    if (explanations.isEmpty()) {
      return failed(answers.get(0).failure().orElseThrow().at(asked.get(0)));
    }
    List<String> silent =
        shown.stream()
            .filter(node -> !node.answers() && isMember(node, survey))
            .map(Node::name)
            .toList();
    // The leader does not know whether a follower's state machine has stopped, so add the problems
    // that the other members report in their own status.
    Map<String, String> complaints = new LinkedHashMap<>();
    shown.stream()
        .filter(node -> id.isEmpty() && !asked.contains(node))
        .flatMap(node -> node.status().stream())
        .filter(status -> !status.removed() && !status.reason().isEmpty())
        .forEach(status -> complaints.put(status.node(), status.reason()));

    List<String> lines = new ArrayList<>();
    if (id.isEmpty()
        && !silent.isEmpty()
        && survey.statuses().stream().allMatch(status -> status.leader().isEmpty())) {
      lines.add(
          "no answer from "
              + silent
              + "; nobody leads unless a majority runs. If most are gone for good: bin/raft"
              + " recover");
    }
    explanations.forEach(why -> explain(why, events, lines));
    complaints.forEach((node, reason) -> lines.add(node + " says: " + reason));
    return new GroupView(
        Map.of("explanations", explanations, "complaints", complaints, "silent", silent),
        lines,
        true);
  }

  private static GroupView failed(RequestFailedException failure) {
    return GroupView.failed(failure, failure.detail());
  }

  private List<Node> asked(Console console, Survey survey, List<Node> shown) {
    if (!id.isEmpty()) {
      List<String> ids = survey.nodes().stream().map(Node::name).toList();
      return List.of(
          survey
              .node(id)
              .orElseThrow(
                  () -> new IllegalArgumentException("there is no " + id + " among " + ids)));
    }
    if (member.isEmpty() && nodes.addresses(console).size() == 1) {
      return survey.named();
    }
    return survey.leader().isEmpty()
        ? shown.stream().filter(Node::answers).toList()
        : survey.leaderFirst().subList(0, 1);
  }

  private static boolean isMember(Node node, Survey survey) {
    return survey.statuses().stream()
        .anyMatch(status -> !status.removed() && status.members().contains(node.id()));
  }

  private static void explain(Why why, int shown, List<String> lines) {
    lines.add(why.summary());
    why.members().forEach(line -> lines.add("  " + line));
    why.requests().forEach(line -> lines.add("  " + line));
    explain("refused votes:", why.refusedVotes(), shown, lines);
    explain("what has changed:", why.changes(), shown, lines);
  }

  private static void explain(String title, List<Why.Event> events, int shown, List<String> lines) {
    if (!events.isEmpty()) {
      lines.add(title);
    }
    for (Why.Event event : events.subList(Math.max(0, events.size() - shown), events.size())) {
      lines.add(
          "  %s ago%s: %s"
              .formatted(
                  StatusTexts.duration(Duration.ofMillis((long) (event.secondsAgo() * 1000))),
                  event.times() == 1 ? "" : ", " + event.times() + " times",
                  event.what()));
    }
  }
}
