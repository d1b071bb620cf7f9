package io.pekkoraft.testkit;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.Invariants;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks the liveness property L10: in a healthy group, a preferred member becomes the leader and
 * stays the leader. The exception is a preferred member that, according to the autopilot's report,
 * has given the leadership away.
 */
final class PreferredLeaders {
  private static final Duration STABLE = Duration.ofSeconds(10);

  /**
   * The leadership may move several times, because membership changes may still be finishing, and
   * the preferred members may become eligible one after another.
   */
  private static final int MAX_LEADER_CHANGES = 5;

  private final Simulator simulation;
  private final AutopilotSettings settings;

  PreferredLeaders(Simulator simulation) {
    this.simulation = simulation;
    this.settings = simulation.settings().autopilot();
  }

  void check() {
    if (settings.preferredLeaders().isEmpty()) {
      return;
    }
    Duration longest =
        settings
            .preferAfter()
            .multipliedBy(64 * 3 / 2)
            .plusNanos(simulation.electionTimeoutNanos() * 9);
    for (int i = 0; i < MAX_LEADER_CHANGES; i++) {
      if (!simulation.await(this::hasExpectedLeader, longest)) {
        throw violation("no preferred leader within " + longest);
      }
      long term = term();
      simulation.elapse(STABLE);
      if (term() == term && hasExpectedLeader()) {
        return;
      }
    }
    throw violation("no preferred leader stayed for " + STABLE);
  }

  private InvariantViolation violation(String what) {
    String told =
        simulation.nodes().stream()
            .filter(SimulatedMember::isLeader)
            .map(node -> ", " + node.id() + " says: " + node.status().autopilot())
            .collect(Collectors.joining());
    return simulation
        .invariants()
        .violation("L10 a preferred member leads, and stays the leader", what + told);
  }

  private long term() {
    return Invariants.of(simulation).elections().highestTerm();
  }

  private boolean hasExpectedLeader() {
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isLeader() && simulation.isMember(node)) {
        return isExpectedLeader(node);
      }
    }
    return false;
  }

  private boolean isExpectedLeader(SimulatedMember leader) {
    List<NodeId> preferred = settings.preferredLeaders();
    for (NodeId member : preferred) {
      if (member.equals(leader.id())) {
        return true;
      }
      boolean able =
          simulation.configuration().isStayingVoter(member)
              && !simulation.configuration().isWitness(member)
              && !simulation.node(member).isOut();
      if (able && !leader.status().autopilot().contains("has given the leadership away")) {
        return false;
      }
    }
    return true;
  }
}
