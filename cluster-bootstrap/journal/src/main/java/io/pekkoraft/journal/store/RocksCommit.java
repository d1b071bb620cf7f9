package io.pekkoraft.journal.store;

import io.pekkoraft.api.PreparedCommit;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A commit of a {@link RocksStore} that has begun. It takes no lock of the store, which leaves the
 * commit directories alone until this commit has ended.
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

  /** Does the work unless another thread has done it, and returns whether the commit is durable. */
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
