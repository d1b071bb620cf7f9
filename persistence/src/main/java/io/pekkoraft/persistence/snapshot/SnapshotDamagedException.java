package io.pekkoraft.persistence.snapshot;

import java.io.IOException;

/** Thrown if a snapshot or backup file is corrupt or missing. */
public final class SnapshotDamagedException extends IOException {
  private static final long serialVersionUID = 1L;

  SnapshotDamagedException(String message) {
    super(message);
  }
}
