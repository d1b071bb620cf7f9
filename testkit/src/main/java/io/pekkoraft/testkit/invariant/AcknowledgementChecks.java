package io.pekkoraft.testkit.invariant;

import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.state.RaftLog;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedDisk;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;

/** Checks that a follower has on disk what it acknowledges: I13. */
final class AcknowledgementChecks {
  private final Simulator simulation;
  private final Invariants invariants;
  private final CommitChecks commits;

  AcknowledgementChecks(Simulator simulation, Invariants invariants, CommitChecks commits) {
    this.simulation = simulation;
    this.invariants = invariants;
    this.commits = commits;
  }

  void leaves(SimulatedMember node, PeerMessage message) {
    if (message instanceof AppendReply reply) {
      if (reply.success()) {
        checkAcknowledged(node, reply.index(), reply.term(), message);
        invariants.safety().acknowledged(node, reply);
      } else {
        simulation.counters().add(Counters.Kind.CONFLICT);
      }
    } else if (message instanceof HeartbeatReply reply && reply.matchIndex() > 0) {
      checkAcknowledged(node, reply.matchIndex(), reply.term(), message);
    } else if (message instanceof InstallSnapshotReply reply && reply.done()) {
      checkAcknowledged(node, reply.snapshotIndex(), reply.term(), message);
    }
  }

  /** On its own disk, and the same as in its leader's log. */
  private void checkAcknowledged(SimulatedMember node, long index, long term, PeerMessage message) {
    RaftLog log = node.state().log();
    SimulatedDisk disk = node.disk();
    long hash = log.reaches(index) ? log.hashAt(index) : commits.hashAt(index);
    boolean durable = disk.holds(index, hash) || disk.snapshotIndex() >= index;
    invariants.check(
        durable && disk.hardState().term() >= term,
        "I13 what is acknowledged is durable",
        node,
        () -> disk.hardState() + " to " + disk.lastIndex() + " is on disk of " + message);
    for (SimulatedMember other : simulation.nodes()) {
      if (other.isLeader() && other.state().term() == term) {
        RaftLog leading = other.state().log();
        invariants.check(
            !leading.reaches(index)
                || !log.reaches(index)
                || leading.hashAt(index) == log.hashAt(index),
            "I13 what is acknowledged is the leader's",
            node,
            () -> "to " + other + " leaves " + message);
      }
    }
  }
}
