package io.pekkoraft.journal.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The errors that all stores report in the same words. */
final class StoreErrors {
  private StoreErrors() {}

  static IOException damaged(Object directory, String detail, @Nullable Throwable cause) {
    return new IOException(
        ("The journal's store in %s is damaged: %s. Stop this process, check its disk, move the"
                + " directory aside and start again. The member then gets the state from the"
                + " other members. If there are none, restore a backup.")
            .formatted(directory, detail),
        cause);
  }

  static StoreException closed(Object directory) {
    return new StoreException(
        "The journal's store in %s was closed, rolled back or restored.".formatted(directory));
  }
}
