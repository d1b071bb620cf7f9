package io.pekkoraft.log;

import io.pekkoraft.log.JournalEvent.LogBatch;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Decides when commands are {@linkplain LogEntry#unloaded unloaded} from the heap. An unloaded
 * command is kept only on disk. The log may grow to half the size of the newest snapshot before the
 * next snapshot is written (thesis 5.1.2). This keeps the snapshot cost per command constant. With
 * a large state, such a log may not fit into the heap.
 *
 * @param heapBytes the heap budget of the log
 */
@InternalApi
public record UnloadRule(long heapBytes) {
  public static final UnloadRule NEVER = new UnloadRule(Long.MAX_VALUE);

  /** A running member's log uses at most this multiple of its heap budget. */
  public static final int MAX_BUDGET_FACTOR = 4;

  /**
   * Returns how many bytes of unloaded commands may accumulate before the next snapshot is due.
   * Returns 0 if the state is so small that the log fits into its heap budget.
   */
  public long diskBytes(@Nullable SnapshotDescriptor newest) {
    long half = newest == null ? 0 : newest.length() / 2;
    return half > heapBytes ? half : 0;
  }

  /** Returns a new {@link Start}, to be used for one replay of the log at startup. */
  public Start start() {
    return new Start(this);
  }

  /**
   * Decides which commands stay on disk when a member replays its log at startup. These are the
   * commands after a large snapshot, and any backlog of unapplied commands that does not fit into
   * the heap.
   */
  public static final class Start {
    private final UnloadRule rule;
    private long loadedBytes;

    private Start(UnloadRule rule) {
      this.rule = rule;
    }

    /** Returns whether the next batch after this snapshot has to be unloaded. */
    public boolean unloads(@Nullable SnapshotDescriptor newest) {
      return rule.diskBytes(newest) > 0 || loadedBytes / MAX_BUDGET_FACTOR > rule.heapBytes();
    }

    /** Returns the replayed batch, unloaded if necessary. */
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
