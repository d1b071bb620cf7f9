package io.pekkoraft.machine;

import java.io.IOException;

/**
 * Writing a snapshot failed in the state machine's code rather than on the disk. Snapshots will
 * probably fail on all members until a command changes the state.
 */
public final class UnwritableStateException extends IOException {
  private static final long serialVersionUID = 1;

  static IOException unlessPostponed(IOException thrown) {
    return thrown instanceof SnapshotLaterException ? thrown : new UnwritableStateException(thrown);
  }

  private UnwritableStateException(IOException thrown) {
    super(
        thrown.getMessage() == null ? thrown.toString() : thrown.getMessage(),
        thrown.getCause() == null ? thrown : thrown.getCause());
  }
}
