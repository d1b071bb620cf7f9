package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of a journal after recovery.
 *
 * @param founded the first event, which identifies the owner
 * @param snapshot the newest descriptor that {@link Journal#compact} stored, or null
 * @param batches all batches after that descriptor, oldest first. The first batches may contain
 *     entries that the snapshot covers
 * @param fresh true if the journal was empty and has just been initialized
 */
public record RecoveredLog(
    Founded founded, @Nullable SnapshotDescriptor snapshot, List<LogBatch> batches, boolean fresh) {

  /** Returns whether the member has recorded that it lost acknowledged data. */
  public boolean needsReadmission() {
    return !batches.isEmpty() && batches.get(batches.size() - 1).hardState().needsReadmission();
  }

  /**
   * Returns the snapshot that the state machine starts from, which may be a received snapshot in
   * one of the batches.
   */
  public @Nullable SnapshotDescriptor newestSnapshot() {
    SnapshotDescriptor newest = snapshot;
    for (LogBatch batch : batches) {
      SnapshotDescriptor received = batch.snapshot();
      if (received != null && (newest == null || received.index() > newest.index())) {
        newest = received;
      }
    }
    return newest;
  }
}
