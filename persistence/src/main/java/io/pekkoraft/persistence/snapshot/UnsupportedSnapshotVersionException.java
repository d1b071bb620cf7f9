package io.pekkoraft.persistence.snapshot;

import java.io.IOException;

/** Thrown if a snapshot file has a newer format. The file is not treated as damaged. */
public final class UnsupportedSnapshotVersionException extends IOException {
  private static final long serialVersionUID = 1L;

  /**
   * @param found a description of the file's version and the supported versions
   */
  UnsupportedSnapshotVersionException(String file, String found) {
    super(
        "snapshot file " + file + ": " + found + "; use the version that wrote it, or a later one");
  }
}
