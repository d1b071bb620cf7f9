package io.pekkoraft.role;

import org.apache.pekko.annotation.ApiMayChange;

/** What happened to a snapshot, as reported to {@link NodeObserver#snapshotMoved}. */
@ApiMayChange
public enum SnapshotWay {
  /** This member wrote its state to a file. */
  TAKEN,
  /** This member sent the snapshot to another member. */
  SENT,
  /** This member received the snapshot from another member. */
  RECEIVED
}
