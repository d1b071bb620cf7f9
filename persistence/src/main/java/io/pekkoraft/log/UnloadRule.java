package io.pekkoraft.log;

import io.pekkoraft.log.JournalEvent.LogBatch;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * When commands are {@linkplain LogEntry#unloaded unloaded}. The log may grow to half the size of
 * the newest snapshot before the next one is written (thesis 5.1.2), so that snapshots cost as much
 * for each command whatever the size of the state is. Such a log may not fit into the heap.
 *
 * @param heapBytes the room for the log in the heap
 */
@InternalApi
public record UnloadRule(long heapBytes) {
  public static final UnloadRule NEVER = new UnloadRule(Long.MAX_VALUE);

  /** So many bytes of commands are unloaded before the next snapshot; 0 if the state is small. */
  public long diskBytes(@Nullable SnapshotDescriptor newest) {
    long half = newest == null ? 0 : newest.length() / 2;
    return half > heapBytes ? half : 0;
  }

  /** A batch above this snapshot, as a start keeps it. */
  public LogBatch recovered(@Nullable SnapshotDescriptor newest, LogBatch batch) {
    return diskBytes(newest) == 0 ? batch : batch.unloaded();
  }
}
