package io.pekkoraft.machine;

import java.io.IOException;

/** Nothing is wrong: a snapshot can be written soon. */
public final class SnapshotLaterException extends IOException {
  private static final long serialVersionUID = 1;

  SnapshotLaterException(String why) {
    super(why);
  }
}
