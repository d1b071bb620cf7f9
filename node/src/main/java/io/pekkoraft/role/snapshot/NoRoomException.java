package io.pekkoraft.role.snapshot;

import java.io.IOException;

/**
 * Signals that the disk cannot take a received snapshot, usually for lack of space. The member does
 * not fail, but retries.
 */
public final class NoRoomException extends IOException {
  private static final long serialVersionUID = 1;

  /** The index of the last entry that the snapshot covers. */
  final long index;

  public NoRoomException(long index, String message, IOException cause) {
    super(message, cause);
    this.index = index;
  }
}
