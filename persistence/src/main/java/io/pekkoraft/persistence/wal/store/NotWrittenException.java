package io.pekkoraft.persistence.wal.store;

import java.io.IOException;

/**
 * A batch could not be written, as a rule for want of space: a file system that copies on write
 * takes some for each. Nothing of it was to be flushed yet, so the log is what it was before.
 */
final class NotWrittenException extends IOException {
  private static final long serialVersionUID = 1L;

  NotWrittenException(IOException cause) {
    super(cause.getMessage(), cause);
  }
}
