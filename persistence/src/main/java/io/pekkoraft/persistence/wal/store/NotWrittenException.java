package io.pekkoraft.persistence.wal.store;

import java.io.IOException;

/**
 * A batch could not be written, usually because the disk is full. That can happen although segments
 * are preallocated, because a copy-on-write file system needs new space for every write. Nothing of
 * the batch was flushed, so the log is unchanged.
 */
final class NotWrittenException extends IOException {
  private static final long serialVersionUID = 1L;

  NotWrittenException(IOException cause) {
    super(cause.getMessage(), cause);
  }
}
