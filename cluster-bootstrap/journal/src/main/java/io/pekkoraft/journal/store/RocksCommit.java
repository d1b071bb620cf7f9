package io.pekkoraft.journal.store;

import io.pekkoraft.api.PreparedCommit;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A commit of a {@link RocksStore} that is in progress. It needs no lock on the store, because the
 * store does not touch the commit directories until this commit has ended.
 *
 * <p>Writes that arrive during the commit go to a new RocksDB memtable. They are not held back in
 * the Java heap, because every scan would then have to merge them with RocksDB's data.
 */
final class RocksCommit implements PreparedCommit {
  private final RocksDatabase database;
  private final CommitDirectories commits;
  private final byte[] place;
  private final RocksCheckpoint checkpoint;
  private boolean begun;
  private boolean durable;
  private @Nullable Exception failure;

  RocksCommit(RocksDatabase database, CommitDirectories commits, byte[] place) {
    this.database = database;
    this.commits = commits;
    this.place = place;
    this.checkpoint = database.beginCheckpoint();
  }

  @Override
  public synchronized void complete() throws IOException {
    if (!finish()) {
      throw new IOException(
          failure == null ? "The commit was cut short." : failure.getMessage(), failure);
    }
  }

  /** Writes the commit unless another thread already has, and returns whether it is durable. */
  synchronized boolean finish() {
    if (!begun) {
      begun = true;
      try {
        write();
        durable = true;
      } catch (IOException | StoreException e) {
        failure = e;
      }
    }
    return durable;
  }

  private void write() throws IOException {
    try {
      commits.add(place, target -> database.writeCheckpoint(checkpoint, target));
    } finally {
      database.endCheckpoint(checkpoint);
    }
  }
}
