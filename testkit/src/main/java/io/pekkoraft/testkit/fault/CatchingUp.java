package io.pekkoraft.testkit.fault;

import io.pekkoraft.state.NodeState;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.Invariants;

/**
 * Checks liveness rule L6: while a follower lacks committed entries, it must make progress, by
 * storing either new entries or parts of a snapshot.
 */
final class CatchingUp {
  private static final int ELECTION_TIMEOUTS = 10;
  private static final long GAP_NANOS = 200_000_000;

  private final Simulator simulation;
  private final long[] progress;
  private final long[] sinceNanos;
  private long nextLookNanos;

  CatchingUp(Simulator simulation) {
    this.simulation = simulation;
    this.progress = new long[simulation.nodes().size()];
    this.sinceNanos = new long[progress.length];
  }

  /** Called after every event, but checks only at intervals. */
  void look() {
    if (simulation.nowNanos() < nextLookNanos) {
      return;
    }
    nextLookNanos = simulation.nowNanos() + GAP_NANOS;
    for (SimulatedMember leader : simulation.nodes()) {
      if (leader.isLeader()) {
        for (SimulatedMember node : simulation.nodes()) {
          look(node, leader.state());
        }
      }
    }
  }

  private void look(SimulatedMember node, NodeState leader) {
    long commit = leader.commitIndex();
    boolean caughtUp =
        node.isOut()
            || !simulation.isMember(node)
            || node.disk().snapshotIndex() >= commit
            || node.disk().holds(commit, leader.log().hashAt(commit));
    long now = node.disk().lastIndex() + node.disk().snapshotIndex() + node.disk().receivedBytes();
    int index = node.index();
    if (caughtUp || now != progress[index] || sinceNanos[index] == 0) {
      progress[index] = now;
      sinceNanos[index] = simulation.nowNanos();
      return;
    }
    long still = simulation.nowNanos() - sinceNanos[index];
    Invariants.of(simulation)
        .check(
            still < ELECTION_TIMEOUTS * simulation.electionTimeoutNanos(),
            "L6 a follower that lags gets on",
            node,
            () -> "no progress for " + still / 1_000_000 + " ms; the commit index is " + commit);
  }
}
