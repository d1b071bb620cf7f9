package io.pekkoraft.role.snapshot;

import java.io.IOException;

/** The disk has no room for another member's snapshot. The member does not fail, but asks again. */
public final class NoRoomException extends IOException {
  private static final long serialVersionUID = 1;

  /** The last entry of the snapshot. */
  final long index;

  public NoRoomException(long index, String message, IOException cause) {
    super(message, cause);
    this.index = index;
  }
}
