package io.pekkoraft.role.replication;

import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;

/** A snapshot that a follower is getting, as its leader sees it (Raft 7). */
public interface SnapshotDelivery {

  /** What the follower has not confirmed yet. */
  long leftBytes();

  void proceed();

  /** The follower has stored a part, and more is missing. */
  void answered(InstallSnapshotReply reply);

  /** Called with each heartbeat: what may be lost is said again. */
  void repeatLost();
}
