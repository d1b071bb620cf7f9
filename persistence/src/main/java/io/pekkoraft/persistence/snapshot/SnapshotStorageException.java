package io.pekkoraft.persistence.snapshot;

import java.io.IOException;

/** Thrown if a snapshot could not be saved. Earlier snapshots are unaffected. */
public final class SnapshotStorageException extends IOException {
  private static final long serialVersionUID = 1L;

  SnapshotStorageException(String directory, String file, String action, Throwable cause) {
    super(
        "snapshot ["
            + file
            + "] in ["
            + directory
            + "] could not be "
            + action
            + ": "
            + cause
            + ". Complete snapshots are kept; check the disk and its free space, then take a new"
            + " snapshot",
        cause);
  }
}
