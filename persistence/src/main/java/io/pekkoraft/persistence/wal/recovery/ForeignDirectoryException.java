package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.persistence.wal.format.WalException;
import java.util.List;

/** Thrown if the directory contains unrelated files and no write-ahead log. No log is created. */
public final class ForeignDirectoryException extends WalException {
  private static final long serialVersionUID = 1L;

  ForeignDirectoryException(String directory, List<String> files) {
    super(
        "directory ["
            + directory
            + "] holds no write-ahead log but other files, such as "
            + files.subList(0, Math.min(3, files.size()))
            + "; name an empty directory, or one that does not exist",
        null);
  }
}
