package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log entries that are left after a sequence of batches has been applied. A batch that contains
 * a snapshot from another member first empties the log. Then the batch's truncation is applied, and
 * then its entries are appended.
 *
 * <p>The fold references the batches' entry lists ("runs") without copying them. It verifies
 * nothing: {@link LogContinuity} detects gaps and overlaps.
 */
public final class BatchFold {
  /** No run is empty. */
  private final List<List<LogEntry>> runs = new ArrayList<>();

  BatchFold() {}

  /** Folds batches, given oldest first. */
  public static BatchFold of(List<LogBatch> batches) {
    BatchFold fold = new BatchFold();
    for (LogBatch batch : batches) {
      if (batch.snapshot() != null) {
        fold.clear();
      }
      if (batch.truncateFrom() > 0) {
        fold.truncateFrom(batch.truncateFrom());
      }
      fold.append(batch.entries());
    }
    return fold;
  }

  void clear() {
    runs.clear();
  }

  /** Removes the entry with this index and all later ones. */
  void truncateFrom(long index) {
    for (int i = runs.size() - 1; i >= 0; i--) {
      List<LogEntry> run = runs.get(i);
      long kept = index - run.get(0).index();
      if (kept <= 0) {
        runs.remove(i);
      } else if (kept < run.size()) {
        runs.set(i, run.subList(0, (int) kept));
      }
    }
  }

  void append(List<LogEntry> entries) {
    if (!entries.isEmpty()) {
      runs.add(entries);
    }
  }

  /** Returns the entries from {@code index} on, as non-empty runs. */
  public List<List<LogEntry>> runsFrom(long index) {
    List<List<LogEntry>> found = new ArrayList<>();
    for (List<LogEntry> run : runs) {
      long skipped = Math.max(0, index - run.get(0).index());
      if (skipped < run.size()) {
        found.add(run.subList((int) skipped, run.size()));
      }
    }
    return found;
  }

  @Nullable LogEntry last() {
    if (runs.isEmpty()) {
      return null;
    }
    List<LogEntry> run = runs.get(runs.size() - 1);
    return run.get(run.size() - 1);
  }

  @Nullable LogEntry entryAt(long index) {
    for (List<LogEntry> run : runs) {
      long at = index - run.get(0).index();
      if (at < run.size()) {
        return at < 0 ? null : run.get((int) at);
      }
    }
    return null;
  }
}
