package io.pekkoraft.persistence;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the log while a journal's batches are replayed. It reports missing entries, broken hash
 * chains, and a mismatch with the snapshot.
 *
 * <p>The first batches may contain entries that the snapshot covers. The log may then begin in the
 * middle, because earlier entries may already be deleted. The log may also end before the
 * snapshot's index, if the snapshot became durable before the entries did. The next entry then
 * follows the snapshot directly.
 */
final class LogContinuity {
  private @Nullable SnapshotDescriptor snapshot;
  private final BatchFold log = new BatchFold();

  /**
   * @param snapshot the snapshot from which recovery starts, or null
   */
  LogContinuity(@Nullable SnapshotDescriptor snapshot) {
    this.snapshot = snapshot;
  }

  /** Adds the next batch. Returns a description of the problem, or null if the batch is valid. */
  @Nullable String add(LogBatch batch) {
    SnapshotDescriptor received = batch.snapshot();
    if (received != null) {
      log.clear();
      if (snapshot == null || received.index() >= snapshot.index()) {
        snapshot = received;
      }
    }
    long from = batch.truncateFrom();
    if (from > 0) {
      if (from > Math.max(lastIndex(), base().index()) + 1) {
        return "it truncates from " + from + " on, in a log that ends at " + lastIndex();
      }
      log.truncateFrom(from);
    }
    return append(batch.entries());
  }

  /** Returns the newest local or received snapshot so far, or null. */
  @Nullable SnapshotDescriptor snapshot() {
    return snapshot;
  }

  /** Checks the final log against the snapshot. Returns a description of the problem, or null. */
  @Nullable String complete() {
    LogPosition covered = base();
    LogEntry entry = log.entryAt(covered.index());
    return entry == null || (entry.position().equals(covered) && entry.hash() == baseHash())
        ? null
        : "its entry " + entry + " is not the one that its snapshot ends with, " + covered;
  }

  /**
   * Appends a batch's entries. Only the first entry is checked against the log, because decoding
   * the batch has already checked that its entries are consecutive.
   */
  private @Nullable String append(List<LogEntry> entries) {
    if (entries.isEmpty()) {
      return null;
    }
    LogEntry first = entries.get(0);
    long covered = base().index();
    if (first.index() == covered + 1 && lastIndex() < covered) {
      log.clear();
    }
    boolean predecessorDeleted = log.last() == null && covered > 0 && first.index() <= covered;
    String wrong = predecessorDeleted ? null : checkNext(first);
    if (wrong == null) {
      log.append(entries);
    }
    return wrong;
  }

  /** Returns the reason why the entry cannot be appended, or null if it can. */
  private @Nullable String checkNext(LogEntry entry) {
    LogEntry before = log.last();
    long index = before == null ? base().index() : before.index();
    long term = before == null ? base().term() : before.term();
    if (entry.index() != index + 1 || entry.term() < term) {
      return "entry " + entry + " cannot follow " + new LogPosition(term, index);
    }
    return entry.previousHash() == (before == null ? baseHash() : before.hash())
        ? null
        : "entry " + entry + " does not continue the log that ends with " + index + "@" + term;
  }

  private long lastIndex() {
    LogEntry last = log.last();
    return last == null ? base().index() : last.index();
  }

  private LogPosition base() {
    return snapshot == null ? LogPosition.ZERO : snapshot.position();
  }

  private long baseHash() {
    return snapshot == null ? ChainHash.EMPTY : snapshot.chainHash();
  }
}
