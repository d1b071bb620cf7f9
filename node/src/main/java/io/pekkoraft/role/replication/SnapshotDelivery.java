package io.pekkoraft.role.replication;

import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;

/** The leader's view of a snapshot that is being delivered to a follower (Raft 7). */
public interface SnapshotDelivery {

  /** Returns the number of bytes that the follower has not acknowledged yet. */
  long leftBytes();

  void proceed();

  /** Called when the follower has stored a part, and the snapshot is still incomplete. */
  void answered(InstallSnapshotReply reply);

  /** Resends messages that may have been lost. Called at each heartbeat. */
  void repeatLost();
}
