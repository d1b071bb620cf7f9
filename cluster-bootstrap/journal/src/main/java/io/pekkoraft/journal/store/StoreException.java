package io.pekkoraft.journal.store;

import io.pekkoraft.machine.LocalFailure;
import java.io.IOException;

/** The store cannot read or write. The message says why, and what an operator can do. */
public final class StoreException extends RuntimeException implements LocalFailure {
  private static final long serialVersionUID = 1;

  StoreException(String message) {
    super(message);
  }

  StoreException(IOException cause) {
    super(cause.getMessage(), cause);
  }
}
