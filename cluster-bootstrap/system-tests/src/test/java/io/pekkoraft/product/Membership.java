package io.pekkoraft.product;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Compares the members of each group with those that the operator has started. */
final class Membership {
  private static final int AUTOPILOT_VOTERS = 3;

  private Membership() {}

  /**
   * Returns no problems if all running members are ready, and each group has the intended voters.
   */
  static List<String> problems(Run run) {
    List<String> problems = new ArrayList<>();
    for (Group group : run.mix.groups) {
      Set<GroupIdentity> identities = new HashSet<>();
      for (Node node : present(run, group)) {
        RaftStatus status = node.process().status(group);
        if (!RaftHealth.of(status).ready()) {
          problems.add(node + " is not ready in " + group.id);
        } else if (!areIntended(run, group, status.configuration())) {
          problems.add(
              node + " reports members of " + group.id + " that differ from the intended ones");
        } else {
          identities.add(status.group());
          count(run, node, status);
        }
      }
      run.require(identities.size() <= 1, Invariant.ONE_GROUP, () -> describe(run));
    }
    return problems;
  }

  private static List<Node> present(Run run, Group group) {
    return run.deployment.select(node -> node.runs(group) && node.kind != Node.Kind.CLIENT);
  }

  private static boolean areIntended(Run run, Group group, Configuration members) {
    int candidates = 0;
    int voters = 0;
    for (Node node : present(run, group)) {
      boolean votes = members.isVoter(node.id);
      if (!members.has(node.id, node.process().member(group).identity().incarnation())
          || (votes && node.kind == Node.Kind.LEARNER)) {
        return false;
      }
      candidates += votes || shouldVoteIfNeeded(run, group, node, members) ? 1 : 0;
      voters += votes ? 1 : 0;
    }
    return !members.isJoint()
        && voters == (run.mix.hasAutopilot() ? Math.min(AUTOPILOT_VOTERS, candidates) : candidates);
  }

  /** The autopilot does not put a witness in the place of a full member. */
  private static boolean shouldVoteIfNeeded(
      Run run, Group group, Node node, Configuration members) {
    if (node.kind == Node.Kind.WITNESS && run.mix.hasAutopilot()) {
      return run.deployment.select(away -> !away.runs(group) && members.isVoter(away.id)).isEmpty();
    }
    return node.kind != Node.Kind.LEARNER;
  }

  private static void count(Run run, Node node, RaftStatus status) {
    if (node.joins && status.role() == RaftStatus.Role.LEADER) {
      run.story.reached(Situation.JOINED_MEMBER_LEADS);
    }
    if (run.mix.hasAutopilot()
        && run.deployment.members().stream()
            .anyMatch(away ->
                away.isAway
                    && status.configuration().member(away.id) != null
                    && !status.configuration().isVoter(away.id))) {
      run.story.reached(Situation.STANDBY_PROMOTED);
    }
  }

  /** One line for each present member of each group. */
  static String describe(Run run) {
    StringBuilder text = new StringBuilder();
    for (Group group : run.mix.groups) {
      for (Node node : present(run, group)) {
        RaftStatus status = node.process().status(group);
        text.append(
            "\n  %s %s: %s, term %d, applied %d of %d, [%s] %s %s"
                .formatted(
                    status.group(),
                    node,
                    status.role(),
                    status.term(),
                    status.appliedIndex(),
                    status.lastIndex(),
                    status.configuration().describe(),
                    status.reason(),
                    status.autopilot()));
      }
    }
    return text.toString();
  }
}
