package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.persistence.wal.format.WalException;

/**
 * Thrown by a store that has failed. The store keeps throwing it until the actor system restarts or
 * {@link WalStores#reopen} is called. After a failed flush, the content of the disk is unknown
 * until the files are verified again, so the store accepts no more writes.
 */
public final class WalFailedException extends WalException {
  private static final long serialVersionUID = 1L;

  public WalFailedException(String directory, Throwable cause) {
    super(
        "write-ahead log ["
            + directory
            + "] has FAILED and accepts no writes until it is opened again, by a restart of the"
            + " actor system or WalStores.reopen: "
            + cause,
        cause);
  }
}
