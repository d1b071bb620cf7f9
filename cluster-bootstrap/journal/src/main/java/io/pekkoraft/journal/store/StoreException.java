package io.pekkoraft.journal.store;

import io.pekkoraft.machine.LocalFailure;
import java.io.IOException;

/** The store cannot read or write. The message says why, and what an operator can do. */
public final class StoreException extends RuntimeException implements LocalFailure {
  private static final long serialVersionUID = 1;

  private final boolean needsRollback;

  StoreException(String message) {
    super(message);
    needsRollback = true;
  }

  StoreException(IOException cause) {
    this(cause, true);
  }

  StoreException(IOException cause, boolean needsRollback) {
    super(cause.getMessage(), cause);
    this.needsRollback = needsRollback;
  }

  @Override
  public boolean needsRollback() {
    return needsRollback;
  }
}
