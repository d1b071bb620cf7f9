package io.pekkoraft.persistence.wal.recovery;

/** The progress of opening a log, so that a slow start can be explained. Thread-safe. */
public final class OpeningProgress {
  private volatile String state = "its directory is being opened";

  /** File {@code number} of {@code files} is being read. */
  void verifying(int number, int files) {
    state = "file " + number + " of " + files + " is being verified";
  }

  /** Damage was found, and the log is being read a second time. */
  void salvaging() {
    state = "it is damaged, and is being scanned for lost events";
  }

  @Override
  public String toString() {
    return state;
  }
}
