package io.pekkoraft.persistence.wal.format;

import org.jspecify.annotations.Nullable;

/**
 * The base class of all refusals and failures of the write-ahead log. The subclasses say what
 * happened and what to do.
 */
public abstract class WalException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public WalException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
