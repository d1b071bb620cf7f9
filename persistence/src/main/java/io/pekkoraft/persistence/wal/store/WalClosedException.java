package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.WalException;
import org.jspecify.annotations.Nullable;

/**
 * The store was closed, because the actor system terminates or in order to open it again. If it had
 * failed before, that failure is the cause.
 */
public final class WalClosedException extends WalException {
  private static final long serialVersionUID = 1L;

  WalClosedException(String directory, @Nullable WalFailedException failure) {
    super("write-ahead log [" + directory + "] is closed", failure);
  }
}
