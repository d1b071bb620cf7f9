package io.pekkoraft.testkit;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.Quorums;

/** Determines which voters are healthy, and whether the group can do without one of them. */
final class HealthyVoters {
  private final Simulator simulation;

  HealthyVoters(Simulator simulation) {
    this.simulation = simulation;
  }

  boolean isHealthy(SimulatedMember node) {
    Configuration now = simulation.configuration();
    return now.isVoter(node.id())
        && now.has(node.id(), node.incarnation())
        && node.isRunning()
        && !node.isOut()
        && !simulation.invariants().hasFailed(node);
  }

  /** Returns whether this voter is healthy, and the other healthy voters are a majority. */
  boolean isSpare(SimulatedMember node) {
    Configuration now = simulation.configuration();
    return !now.isJoint()
        && isHealthy(node)
        && Quorums.isMajority(now, id -> !id.equals(node.id()) && isHealthy(simulation.node(id)));
  }
}
