package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.WalException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the store was closed for shutdown or for reopening. If the store had failed earlier,
 * that failure is the cause.
 */
public final class WalClosedException extends WalException {
  private static final long serialVersionUID = 1L;

  WalClosedException(String directory, @Nullable WalFailedException failure) {
    super("write-ahead log [" + directory + "] is closed", failure);
  }
}
