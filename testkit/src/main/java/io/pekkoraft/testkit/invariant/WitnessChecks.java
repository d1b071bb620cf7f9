package io.pekkoraft.testkit.invariant;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.safety.AcknowledgementSafety;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a witness receives only entries that some full (non-witness) member has on disk
 * (invariant I35). Otherwise a crash could leave the witness with the longest log. No leader could
 * then be elected: the witness would refuse to vote for any full member, and a witness never leads.
 */
final class WitnessChecks {
  private final Invariants invariants;

  /** For each term, the highest index that a full member has acknowledged. */
  private final Map<Long, Long> acknowledged = new HashMap<>();

  WitnessChecks(Invariants invariants) {
    this.invariants = invariants;
  }

  void leaves(SimulatedMember node, Envelope envelope) {
    PeerMessage message = envelope.message();
    long index = AcknowledgementSafety.acknowledgedIndex(message);
    if (index > 0 && !node.member().witness()) {
      acknowledged.merge(message.term(), index, Math::max);
    }
    if (message instanceof AppendEntries append
        && !append.slice().isEmpty()
        && node.state().configuration().isWitness(envelope.header().to())) {
      long own = Math.max(node.disk().lastIndex(), node.disk().snapshotIndex());
      long stored = Math.max(own, acknowledged.getOrDefault(append.term(), 0L));
      invariants.check(
          append.slice().lastIndex() <= stored,
          "I35 a witness gets only entries that a full member has on disk",
          node,
          () -> "full members have stored up to " + stored + ", and it sends " + append);
    }
  }
}
