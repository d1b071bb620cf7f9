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

  /** A running member has at most this many times its room in the heap. */
  public static final int MAX_ROOMS = 4;

  /** So many bytes of commands are unloaded before the next snapshot; 0 if the state is small. */
  public long diskBytes(@Nullable SnapshotDescriptor newest) {
    long half = newest == null ? 0 : newest.length() / 2;
    return half > heapBytes ? half : 0;
  }

  /** Begins to read a journal. */
  public Start start() {
    return new Start(this);
  }

  /**
   * Decides which commands a start leaves in the journal: those above a large snapshot, and those
   * that do not fit into the heap, because a member had stopped applying them.
   */
  public static final class Start {
    private final UnloadRule rule;
    private long loadedBytes;

    private Start(UnloadRule rule) {
      this.rule = rule;
    }

    /** Whether the next batch above this snapshot is unloaded. */
    public boolean unloads(@Nullable SnapshotDescriptor newest) {
      return rule.diskBytes(newest) > 0 || loadedBytes / MAX_ROOMS > rule.heapBytes();
    }

    /** Returns the next batch above this snapshot, as the start keeps it. */
    public LogBatch recovered(@Nullable SnapshotDescriptor newest, LogBatch batch) {
      if (unloads(newest)) {
        return batch.unloaded();
      }
      for (LogEntry entry : batch.entries()) {
        if (newest == null || entry.index() > newest.index()) {
          loadedBytes += entry.payloadBytes();
        }
      }
      return batch;
    }
  }
}
