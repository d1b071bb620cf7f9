package io.pekkoraft.journal.placement;

import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;

/**
 * An empty file in the data directory of a node that has started without any data of the journal.
 * It is removed once the node has seen all partitions in the table. A node forms partitions only if
 * it has the mark, is a founder of the placement group, and finds them missing in the table. So the
 * partitions need no permission of their own, and neither lost disks nor a lost table bring back
 * empty ones. A founder that has lost its disk still counts, because the others wait for it.
 */
public final class FounderMark {
  private final Storage directory;
  private final String file;
  private boolean isSet;

  /** Reads the mark, or creates it for a node without data. Blocks. */
  public FounderMark(Storage directory, String journal, boolean isEmpty) throws IOException {
    this.directory = directory;
    this.file = "FOUNDING-" + journal;
    isSet = directory.list().contains(file);
    if (isEmpty && !isSet) {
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
