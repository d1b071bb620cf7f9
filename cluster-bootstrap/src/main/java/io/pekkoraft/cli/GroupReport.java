package io.pekkoraft.cli;

import static io.pekkoraft.cli.AskedGroup.lacks;
import static io.pekkoraft.cli.AskedGroup.text;

import com.typesafe.config.Config;
import io.pekkoraft.node.InWords;
import io.pekkoraft.server.members.Reply;
import io.pekkoraft.server.members.WhyBody;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Shows people who the members of a group are, how they are, and why. */
final class GroupReport {
  /** So many changes are shown, the newest ones. */
  private static final int CHANGES_SHOWN = 20;

  private final Console console;
  private final AskedGroup group;

  GroupReport(Console console, AskedGroup group) {
    this.console = console;
    this.group = group;
  }

  int members() {
    Optional<Config> answer = group.members();
    answer.ifPresentOrElse(
        this::show,
        () ->
            console.say(
                AskedGroup.advised(
                    "no node answers, or none that is a member: see raft status",
                    group.listed().values())));
    return answer.isPresent() ? 0 : RaftTool.REFUSED;
  }

  private void show(Config answer) {
    Map<String, GroupNode> nodes = group.nodesOf(answer);
    Statuses statuses = Statuses.ask(nodes);
    boolean http = nodes.values().stream().noneMatch(node -> node.address().isEmpty());
    say("id", "part", "log", "has applied", "at", http ? "HTTP" : "");
    for (Config member : answer.getConfigList("members")) {
      String id = member.getString("id");
      GroupNode node = nodes.get(id);
      String address = text(member, "address");
      say(
          id,
          part(member),
          lacks(member),
          node == null
              ? "?"
              : statuses.of(id).map(s -> Long.toString(s.appliedIndex())).orElse("no answer"),
          address.substring(address.indexOf('@') + 1),
          node == null ? "?" : node.address());
    }
    if (answer.getBoolean("changing")) {
      console.say("The members are changing.");
    }
    if (!text(answer, "autopilot").isEmpty()) {
      console.say("autopilot: " + text(answer, "autopilot"));
    }
  }

  private static String part(Config member) {
    if (member.hasPath("leads") && member.getBoolean("leads")) {
      return "leads";
    }
    if (member.hasPath("leaves")) {
      return "leaves";
    }
    if (!member.getBoolean("votes")) {
      return "learns";
    }
    return member.hasPath("witness") ? "witness" : "votes";
  }

  private void say(String... columns) {
    console.say(
        String.format(Locale.ROOT, "%-8s %-8s %-20s %-12s %-22s %s", (Object[]) columns)
            .stripTrailing());
  }

  int status() {
    Statuses asked = Statuses.ask(group.listed());
    Map<String, Optional<NodeStatus>> statuses = asked.byId();
    statuses.forEach(
        (id, status) ->
            console.say(
                status
                    .map(
                        s ->
                            "%s  %s  term %d  leader %s%s"
                                .formatted(
                                    s.node(),
                                    s.role(),
                                    s.term(),
                                    s.leader().isEmpty() ? "none" : s.leader(),
                                    s.reason().isEmpty() ? "" : "  (" + s.reason() + ")"))
                    .orElseGet(
                        () ->
                            AskedGroup.advised(
                                (id.isEmpty() ? "it" : id) + "  " + asked.silence(id),
                                List.of(Objects.requireNonNull(group.listed().get(id)))))));
    return statuses.values().stream().anyMatch(Optional::isPresent) ? 0 : RaftTool.REFUSED;
  }

  /**
   * @param id who is asked; empty for the node that is named, or the leader, or all if there is
   *     none
   */
  int why(String id) {
    List<GroupNode> asked = group.leaderFirst();
    boolean asksLeader = false;
    if (!id.isEmpty()) {
      GroupNode named = group.listed().get(id);
      if (named == null) {
        throw new IllegalArgumentException(
            "there is no " + id + " among " + group.listed().keySet());
      }
      asked = List.of(named);
    } else if (group.isOneNode()) {
      asked = List.copyOf(group.listed().values());
    } else if (asked.size() > group.listed().size()) {
      asked = asked.subList(0, 1);
      asksLeader = true;
    } else {
      sayWhoIsSilent();
    }
    List<Config> answers =
        asked.stream()
            .map(GroupNode::why)
            .flatMap(Optional::stream)
            .filter(Reply::isDone)
            .map(AskedGroup::shown)
            .toList();
    if (answers.isEmpty()) {
      console.say(
          id.isEmpty() ? group.noAnswer() : AskedGroup.advised(id + " does not answer", asked));
      return RaftTool.REFUSED;
    }
    answers.forEach(this::explain);
    if (asksLeader) {
      sayComplaintsOfOthers();
    }
    return 0;
  }

  /** The leader sees only their logs: not a state machine that has stopped, for one. */
  private void sayComplaintsOfOthers() {
    Statuses.ask(group.listed()).byId().values().stream()
        .flatMap(Optional::stream)
        .filter(status -> !status.leads() && !status.removed() && !status.reason().isEmpty())
        .forEach(status -> console.say(status.node() + " says: " + status.reason()));
  }

  /** Without a leader they are the first to look at. */
  private void sayWhoIsSilent() {
    Map<String, Optional<NodeStatus>> byId = Statuses.ask(group.listed()).byId();
    List<String> silent =
        byId.values().stream()
            .flatMap(Optional::stream)
            .filter(status -> !status.removed())
            .flatMap(status -> status.members().stream())
            .distinct()
            .filter(id -> byId.containsKey(id) && byId.get(id).isEmpty())
            .toList();
    if (!silent.isEmpty()) {
      console.say(
          "no answer from "
              + silent
              + "; nobody leads unless a majority runs. If most are gone for good: bin/raft"
              + " recover");
    }
  }

  private void explain(Config why) {
    if (!why.hasPath(WhyBody.SUMMARY)) { // its group is not formed
      console.say(text(why, "node") + " has not started yet: " + text(why, "reason"));
      return;
    }
    console.say(why.getString(WhyBody.SUMMARY));
    why.getStringList(WhyBody.MEMBERS).forEach(line -> console.say("  " + line));
    why.getStringList(WhyBody.REQUESTS).forEach(line -> console.say("  " + line));
    explain("refused votes:", why.getConfigList(WhyBody.VOTES));
    explain("what has changed:", why.getConfigList(WhyBody.CHANGES));
  }

  private void explain(String title, List<? extends Config> changes) {
    if (!changes.isEmpty()) {
      console.say(title);
    }
    for (Config change :
        changes.subList(Math.max(0, changes.size() - CHANGES_SHOWN), changes.size())) {
      int times = change.getInt(WhyBody.TIMES);
      long millis = (long) (change.getDouble(WhyBody.AGO) * 1000);
      console.say(
          "  %s ago%s: %s"
              .formatted(
                  InWords.duration(Duration.ofMillis(millis)),
                  times == 1 ? "" : ", " + times + " times",
                  change.getString(WhyBody.WHAT)));
    }
  }
}
