package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.WalException;
import org.jspecify.annotations.Nullable;

/**
 * The disk did not take the write, as a rule for want of space. Nothing of it was stored, and the
 * store is sound: it takes deletions as long as there is any space for them, and writes again when
 * there is enough.
 */
public final class WalFullException extends WalException {
  private static final long serialVersionUID = 1L;

  WalFullException(String directory, @Nullable Throwable cause) {
    super(
        "write-ahead log ["
            + directory
            + "] cannot take further writes: "
            + (cause == null ? "the next file is not there yet" : cause.getMessage())
            + ". Free some space of that disk, or lower"
            + " pekko-raft.persistence.journal.free-space-reserve if more than that is free."
            + " Members then go on by themselves",
        cause);
  }
}
