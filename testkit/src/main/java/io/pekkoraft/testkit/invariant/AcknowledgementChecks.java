package io.pekkoraft.testkit.invariant;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedDisk;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.AcknowledgementSafety;
import io.pekkoraft.testkit.safety.AcknowledgementSafety.AppendId;
import io.pekkoraft.testkit.safety.LogView;
import org.jspecify.annotations.Nullable;

/**
 * Passes each member's received appends, its replies and its disk contents to {@link
 * AcknowledgementSafety}, which checks that a member acknowledges only entries that it has stored.
 */
final class AcknowledgementChecks {
  private final Simulator simulation;
  private final CommitChecks commits;
  private final AcknowledgementSafety<SimulatedMember> safety;

  AcknowledgementChecks(Simulator simulation, Invariants invariants, CommitChecks commits) {
    this.simulation = simulation;
    this.commits = commits;
    this.safety = new AcknowledgementSafety<>(invariants::violated);
  }

  void started(SimulatedMember node) {
    safety.forgetAppends(node);
  }

  void arrives(SimulatedMember node, Envelope envelope) {
    if (envelope.message() instanceof AppendEntries append) {
      safety.offered(
          node, envelope.header().from(), AppendId.of(append), append.slice().lastIndex());
    }
  }

  void leaves(SimulatedMember node, PeerMessage message) {
    if (AcknowledgementSafety.acknowledges(message)) {
      safety.leaves(
          node, message, node.disk().hardState(), durablePart(node), leadersLog(message.term()));
    }
    if (message instanceof AppendReply reply) {
      if (reply.success()) {
        safety.accepted(node, AppendId.of(reply), reply.index());
      } else {
        simulation.counters().add(Counters.Kind.CONFLICT);
      }
    }
  }

  /** Returns the durable part of a member's in-memory log. */
  private LogView durablePart(SimulatedMember node) {
    LogView memory = LogView.of(node.state().log());
    SimulatedDisk disk = node.disk();
    return new LogView() {
      @Override
      public boolean holds(long index) {
        Long hash = memory.hash(index);
        return disk.holds(index, hash == null ? commits.hashAt(index) : hash)
            || disk.snapshotIndex() >= index;
      }

      @Override
      public @Nullable Long hash(long index) {
        return memory.hash(index);
      }
    };
  }

  private LogView leadersLog(long term) {
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isLeader() && node.state().term() == term) {
        return LogView.of(node.state().log());
      }
    }
    return LogView.UNKNOWN;
  }
}
