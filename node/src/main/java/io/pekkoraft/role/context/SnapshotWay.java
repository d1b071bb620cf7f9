package io.pekkoraft.role.context;

/** The kind of snapshot activity that is reported to {@link NodeObserver#snapshotMoved}. */
public enum SnapshotWay {
  /** This member wrote its state to a file. */
  TAKEN,
  /** This member sent the snapshot to another member. */
  SENT,
  /** This member received the snapshot from another member. */
  RECEIVED
}
