package io.pekkoraft.journal.store;

import io.pekkoraft.persistence.file.TransientIoException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Creates the exceptions that all store implementations share. */
final class StoreErrors {
  private StoreErrors() {}

  static IOException damaged(Object directory, String detail, @Nullable Throwable cause) {
    return new StoreDamagedException(
        ("The journal's store in %s is damaged: %s. Check the disk. The member replaces the store"
             + " when another member has sent the state. If no other member has it, restart this"
             + " member. Only if the damage remains on all members, restore a backup, which loses"
             + " the later writes.")
            .formatted(directory, detail),
        cause);
  }

  static IOException full(Path directory, Throwable cause) {
    return new TransientIoException(
        ("The journal's store in %s cannot write, because its disk is full. Free some space or"
                + " enlarge the disk. The last commit is intact.")
            .formatted(directory),
        cause);
  }

  /**
   * Wraps a failure that is not caused by damaged files. The store can recover from such a failure,
   * even from a failed flush, by rolling back to the last commit. If almost no space is left, the
   * failure is reported as a full disk.
   */
  static IOException failed(Path directory, Throwable cause) {
    boolean isFull = Files.isDirectory(directory) && directory.toFile().getUsableSpace() < 1 << 20;
    return isFull
        ? full(directory, cause)
        : new TransientIoException(
            "The journal's store in %s failed: %s".formatted(directory, cause), cause);
  }

  static StoreException closed(Object directory) {
    return new StoreException(
        "The journal's store in %s was closed, rolled back or restored.".formatted(directory));
  }
}
