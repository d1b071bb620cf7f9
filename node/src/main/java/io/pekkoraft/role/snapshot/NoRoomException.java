package io.pekkoraft.role.snapshot;

import java.io.IOException;

/**
 * Signals that the disk has no space for a received snapshot. The member does not fail, but
 * retries.
 */
public final class NoRoomException extends IOException {
  private static final long serialVersionUID = 1;

  /** The last entry of the snapshot. */
  final long index;

  public NoRoomException(long index, String message, IOException cause) {
    super(message, cause);
    this.index = index;
  }
}
