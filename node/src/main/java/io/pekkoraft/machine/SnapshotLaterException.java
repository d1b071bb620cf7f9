package io.pekkoraft.machine;

import java.io.IOException;

/** A snapshot has to be postponed. This is not a failure. */
public final class SnapshotLaterException extends IOException {
  private static final long serialVersionUID = 1;

  public SnapshotLaterException(String why) {
    super(why);
  }
}
