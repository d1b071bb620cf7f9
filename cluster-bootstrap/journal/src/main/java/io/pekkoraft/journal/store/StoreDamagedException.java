package io.pekkoraft.journal.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A file of the store is missing, or fails its checksum. */
public final class StoreDamagedException extends IOException {
  private static final long serialVersionUID = 1;

  StoreDamagedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
