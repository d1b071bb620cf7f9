package io.pekkoraft.journal.placement;

import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;

/**
 * An empty file in the data directory of a listed member that has started without any data of the
 * journal. It is removed once the node has seen all partitions in the table. Only a node with the
 * mark forms partitions, so a table that is lost later does not bring back empty ones.
 */
public final class FounderMark {
  private final Storage directory;
  private final String file;
  private boolean isSet;

  /** Reads the mark, or creates it at a first start. Blocks. */
  public FounderMark(Storage directory, String journal, boolean isFirstStart) throws IOException {
    this.directory = directory;
    this.file = "FOUNDING-" + journal;
    isSet = directory.list().contains(file);
    if (isFirstStart && !isSet) {
      directory.create(file).close();
      isSet = true;
    }
    directory.syncDirectory(); // an earlier process may have died before its change was durable
  }

  boolean isSet() {
    return isSet;
  }

  /** Blocks. */
  void remove() throws IOException {
    if (isSet) {
      directory.delete(file);
      directory.syncDirectory();
      isSet = false;
    }
  }
}
