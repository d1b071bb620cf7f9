package io.pekkoraft.persistence.snapshot;

import java.io.IOException;

/**
 * Thrown if a snapshot to be saved or loaded exceeds {@code max-object-size}. No stored file is
 * changed.
 */
public final class SnapshotTooLargeException extends IOException {
  private static final long serialVersionUID = 1L;

  SnapshotTooLargeException(String what, long limit) {
    super(
        what
            + ", and pekko-raft.persistence.snapshot-store.max-object-size is "
            + limit
            + " bytes: Pekko hands over a snapshot as one object, which is held in memory as a"
            + " whole. Raise the limit and the heap, or save less. The snapshots of a pekko-raft"
            + " StateMachine are streamed, and have no such limit");
  }
}
