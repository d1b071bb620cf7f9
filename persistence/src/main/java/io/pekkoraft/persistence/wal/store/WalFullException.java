package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.WalException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a write is rejected, usually because the disk is full. Nothing was stored, and the
 * store stays healthy. The store accepts deletions while space for them remains, and accepts writes
 * again when enough space is free.
 */
public final class WalFullException extends WalException {
  private static final long serialVersionUID = 1L;

  WalFullException(String directory, @Nullable Throwable cause) {
    super(
        "write-ahead log ["
            + directory
            + "] cannot take further writes: "
            + (cause == null ? "the next file is not there yet" : cause.getMessage())
            + ". Free some space on that disk, or lower"
            + " pekko-raft.persistence.journal.free-space-reserve. Members then go on by"
            + " themselves",
        cause);
  }
}
