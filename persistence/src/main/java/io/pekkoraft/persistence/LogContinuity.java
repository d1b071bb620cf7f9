package io.pekkoraft.persistence;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows the log through the batches of a journal, and says so when an entry is missing, does not
 * continue the chain hash of the one before, or does not fit the snapshot.
 *
 * <p>The first batches may reach below the snapshot: what those entries stood on is deleted. The
 * log may also end below it, when the snapshot was durable sooner than the entries that it covers;
 * then the next entry is the one after the snapshot.
 */
final class LogContinuity {
  private @Nullable SnapshotDescriptor snapshot;
  private final BatchFold log = new BatchFold();

  /**
   * @param snapshot from which recovery starts, or null
   */
  LogContinuity(@Nullable SnapshotDescriptor snapshot) {
    this.snapshot = snapshot;
  }

  /**
   * Takes the next batch.
   *
   * @return what is wrong with it, or null
   */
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
        return "it truncates from " + from + " a log that ends at " + lastIndex();
      }
      log.truncateFrom(from);
    }
    return append(batch.entries());
  }

  /** The newest so far, own or received; null if there is none. */
  @Nullable SnapshotDescriptor snapshot() {
    return snapshot;
  }

  /**
   * Ends recovery.
   *
   * @return what is wrong with the whole, or null
   */
  @Nullable String complete() {
    LogPosition covered = base();
    LogEntry entry = log.entryAt(covered.index());
    return entry == null || (entry.position().equals(covered) && entry.hash() == baseHash())
        ? null
        : "its entry " + entry + " is not the one that its snapshot ends with, " + covered;
  }

  /** The entries of one batch were checked against each other when they were decoded. */
  private @Nullable String append(List<LogEntry> entries) {
    if (entries.isEmpty()) {
      return null;
    }
    LogEntry first = entries.get(0);
    long covered = base().index();
    if (first.index() == covered + 1 && lastIndex() < covered) {
      log.clear();
    }
    boolean standsOnWhatIsDeleted = log.last() == null && covered > 0 && first.index() <= covered;
    String wrong = standsOnWhatIsDeleted ? null : wrongNext(first);
    if (wrong == null) {
      log.append(entries);
    }
    return wrong;
  }

  /** What is wrong with an entry if it comes next, or null. */
  private @Nullable String wrongNext(LogEntry entry) {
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
