package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the batches that the journal still holds. For each batch, it records the highest log index
 * that the batch or an earlier one may contain. Compaction and {@link LogReader} find their batches
 * here.
 */
final class RetainedBatches {

  /** The maximum number of batches per read. */
  private static final int MAX_BATCHES_PER_READ = 1024;

  /**
   * The maximum number of old batches that are kept for unreachable members. Tracking a batch takes
   * some heap.
   */
  static final int MAX_KEPT_BATCHES = 500_000;

  // Estimates of the bytes that are stored in addition to the payloads.
  private static final int BATCH_OVERHEAD = 128;
  private static final int ENTRY_OVERHEAD = 16;

  /**
   * A stored batch. This batch and the earlier ones hold no valid entry above {@code highestIndex}.
   *
   * @param bytes the total size of the payloads
   */
  private record Retained(long sequenceNr, long highestIndex, int bytes, int entries) {
    long storedBytes() {
      return BATCH_OVERHEAD + (long) entries * ENTRY_OVERHEAD + bytes;
    }
  }

  /**
   * Successive batches that hold a part of the log.
   *
   * @param highestIndex the last valid index. Later entries in these batches have been truncated
   */
  record Span(long firstSequenceNr, long lastSequenceNr, long highestIndex) {

    /**
     * Returns the consecutive entries from {@code firstIndex} on, or none if that entry is absent.
     */
    List<LogEntry> entries(List<LogBatch> batches, long firstIndex) {
      List<LogEntry> entries = new ArrayList<>();
      BatchFold.of(batches).runsFrom(firstIndex).forEach(entries::addAll);
      entries.removeIf(entry -> entry.index() > highestIndex);
      boolean found = !entries.isEmpty() && entries.get(0).index() == firstIndex;
      return found ? List.copyOf(entries) : List.of();
    }
  }

  /** Sorted by sequence number, and thereby also by highest index. */
  private final List<Retained> batches = new ArrayList<>();

  /** A received snapshot has replaced all entries up to this index. */
  private long replacedIndex;

  /** The lowest index to which any batch has truncated the log. */
  private long lowestClamp = Long.MAX_VALUE;

  /** Records the newest batch. */
  void add(long sequenceNr, LogBatch batch) {
    SnapshotDescriptor snapshot = batch.snapshot();
    if (snapshot != null) {
      // A received snapshot replaces the whole log, including the entries above its index.
      clamp(snapshot.index());
      replacedIndex = snapshot.index();
    }
    if (batch.truncateFrom() > 0) {
      clamp(batch.truncateFrom() - 1);
    }
    long highest = batches.isEmpty() ? 0 : batches.get(batches.size() - 1).highestIndex();
    highest = Math.max(highest, snapshot == null ? 0 : snapshot.index());
    long bytes = 0;
    for (LogEntry entry : batch.entries()) {
      highest = Math.max(highest, entry.index());
      bytes += entry.payload().length;
    }
    batches.add(
        new Retained(
            sequenceNr, highest, (int) Math.min(bytes, Integer.MAX_VALUE), batch.entries().size()));
  }

  /** Records that the entries above {@code index} were removed from the log. */
  private void clamp(long index) {
    lowestClamp = Math.min(lowestClamp, index);
    for (int at = batches.size() - 1; at >= 0 && batches.get(at).highestIndex() > index; at--) {
      Retained batch = batches.get(at);
      batches.set(at, new Retained(batch.sequenceNr(), index, batch.bytes(), batch.entries()));
    }
  }

  /** Returns the list position of the first batch whose highest index exceeds {@code index}. */
  private int firstBeyond(long index) {
    int from = 0;
    int to = batches.size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (batches.get(middle).highestIndex() > index) {
        to = middle;
      } else {
        from = middle + 1;
      }
    }
    return from;
  }

  /**
   * Returns the sequence number of the last batch that a snapshot at {@code index} replaces, or 0.
   * The newest batch is never replaced, because it has the current hard state.
   */
  long lastReplacedBy(long index) {
    int last = Math.min(firstBeyond(index), batches.size() - 1) - 1;
    return last < 0 ? 0 : batches.get(last).sequenceNr();
  }

  /**
   * Returns the batches that hold the entry at {@code index}, its successor, and further entries up
   * to {@code maxBytes}.
   *
   * @return null if the log ends before that entry, or a received snapshot has replaced it
   */
  @Nullable Span holding(long index, long maxBytes) {
    int first = firstBeyond(index - 1);
    if (first == batches.size() || index <= replacedIndex) {
      return null;
    }
    int last = first;
    long bytes = batches.get(first).bytes();
    while (last + 1 < batches.size()) {
      bytes += batches.get(last + 1).bytes();
      boolean enough = bytes > maxBytes || last + 1 - first >= MAX_BATCHES_PER_READ;
      if (enough && batches.get(last).highestIndex() > index) {
        break;
      }
      last++;
    }
    return new Span(
        batches.get(first).sequenceNr(),
        batches.get(last).sequenceNr(),
        batches.get(last).highestIndex());
  }

  /** Adds batches that are older than all tracked batches. */
  void prepend(RetainedBatches older) {
    older.clamp(lowestClamp);
    replacedIndex = Math.max(replacedIndex, older.replacedIndex);
    batches.addAll(0, older.batches);
    for (int at = 1; at < batches.size(); at++) {
      Retained batch = batches.get(at);
      long before = batches.get(at - 1).highestIndex();
      if (batch.highestIndex() < before) { // a batch without entries
        batches.set(at, new Retained(batch.sequenceNr(), before, batch.bytes(), batch.entries()));
      }
    }
  }

  /**
   * Returns the sequence number of the last batch that can be deleted, or 0 if there is none.
   *
   * @param firstIndex the index from which all entries must be kept
   * @param freeBytes the free space on the disk
   */
  long lastUnneeded(long firstIndex, KeptLog kept, long freeBytes) {
    int end = Math.max(0, Math.min(firstBeyond(firstIndex - 1), batches.size() - 1));
    long used = batches.subList(0, end).stream().mapToLong(Retained::storedBytes).sum();
    long room = kept.allowedBytes(Math.min(freeBytes, Long.MAX_VALUE - used) + used);
    long wanted = Math.max(kept.firstIndex() - 1, replacedIndex);
    int oldest = Math.max(firstBeyond(wanted), end - MAX_KEPT_BATCHES);
    while (end > oldest && room >= batches.get(end - 1).storedBytes()) {
      end--;
      room -= batches.get(end).storedBytes();
    }
    return end == 0 ? 0 : batches.get(end - 1).sequenceNr();
  }

  /** Forgets the batches up to this sequence number. */
  void dropThrough(long sequenceNr) {
    int kept = 0;
    while (kept < batches.size() && batches.get(kept).sequenceNr() <= sequenceNr) {
      kept++;
    }
    batches.subList(0, kept).clear();
  }
}
