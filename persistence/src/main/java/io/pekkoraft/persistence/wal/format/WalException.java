package io.pekkoraft.persistence.wal.format;

import org.jspecify.annotations.Nullable;

/** Whatever the write-ahead log refuses or fails with. The subclasses say what and what to do. */
public abstract class WalException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public WalException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
