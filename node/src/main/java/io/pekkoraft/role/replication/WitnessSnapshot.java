package io.pekkoraft.role.replication;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.snapshot.Retention;

/**
 * Sends a snapshot to a witness. A witness stores no state, so a single {@link InstallSnapshot}
 * without bytes tells it all that it needs: the snapshot's position and configuration.
 */
final class WitnessSnapshot implements SnapshotDelivery {
  private static final Bytes NO_BYTES = new Bytes(new byte[0]);

  private final NodeContext node;
  private final LeaderClock clock;
  private final NodeId witness;
  private final SnapshotDescriptor snapshot;
  private long sentNanos;

  WitnessSnapshot(
      NodeContext node,
      Retention retention,
      LeaderClock clock,
      NodeId witness,
      SnapshotDescriptor withoutState) {
    this.node = node;
    this.clock = clock;
    this.witness = witness;
    this.snapshot = withoutState;
    retention.needs(witness, withoutState);
  }

  @Override
  public long leftBytes() {
    return 0;
  }

  @Override
  public void proceed() {
    sentNanos = node.monotonicNanos();
    node.send(
        witness,
        new InstallSnapshot(
            node.state().term(),
            snapshot,
            /* offset= */ 0,
            NO_BYTES,
            clock.stamp(),
            clock.transferId()));
  }

  @Override
  public void answered(InstallSnapshotReply reply) {
    // There are no parts, so the first reply of the witness ends the delivery.
  }

  @Override
  public void repeatLost() {
    if (node.monotonicNanos() - sentNanos >= node.settings().electionTimeoutNanos()) {
      proceed();
    }
  }
}
