package io.pekkoraft.machine;

import java.io.IOException;

/** A snapshot cannot be written now, but later. This is not a failure. */
public final class SnapshotLaterException extends IOException {
  private static final long serialVersionUID = 1;

  public SnapshotLaterException(String why) {
    super(why);
  }
}
