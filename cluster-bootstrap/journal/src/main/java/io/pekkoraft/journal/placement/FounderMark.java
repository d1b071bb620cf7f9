package io.pekkoraft.journal.placement;

import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;

/**
 * An empty marker file that allows a node to form the journal's partitions. It is created when the
 * node starts without journal data, and removed once the placement table lists all partitions.
 *
 * <p>A node forms a partition only if it has the marker, is a founder of the group that stores the
 * placement table, and finds that the table does not list the partition. These conditions keep a
 * partition from being formed again without its data: if a disk is lost, the table still lists the
 * partition, and if the table is lost, the markers are already gone. A founder that loses its disk
 * before the partitions are formed gets a new marker, because forming them needs all founders.
 */
public final class FounderMark {
  private final Storage directory;
  private final String file;
  private boolean isSet;

  /** Looks for the marker file, and creates it if the node has no journal data. Blocks. */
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

  /** Deletes the marker file. Blocks. */
  void remove() throws IOException {
    if (isSet) {
      directory.delete(file);
      directory.syncDirectory();
      isSet = false;
    }
  }
}
