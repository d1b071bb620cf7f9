package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the batches that the journal still holds, and the highest log index that depends on each.
 * Compaction and {@link LogReader} find their batches here.
 */
final class RetainedBatches {

  /** So many batches are read back at a time, at most. */
  private static final int MOST_READ = 1024;

  /** At most this many batches stay for absent members, because each takes some heap. */
  static final int MOST_KEPT = 500_000;

  // Estimates of the bytes that are stored beside the payloads.
  private static final int BATCH_OVERHEAD = 128;
  private static final int ENTRY_OVERHEAD = 16;

  /**
   * Up to {@code highestIndex} the log may rest on this batch or one before it.
   *
   * @param bytes of payload
   */
  private record Retained(long sequenceNr, long highestIndex, int bytes, int entries) {
    long storedBytes() {
      return BATCH_OVERHEAD + (long) entries * ENTRY_OVERHEAD + bytes;
    }
  }

  /**
   * Successive batches that hold a part of the log.
   *
   * @param highestIndex what they hold beyond is not in the log any more
   */
  record Span(long firstSequenceNr, long lastSequenceNr, long highestIndex) {

    /**
     * What of the log they hold.
     *
     * @return contiguous from {@code firstIndex} on; empty if that is not there
     */
    List<LogEntry> entries(List<LogBatch> batches, long firstIndex) {
      List<LogEntry> entries = new ArrayList<>();
      BatchFold.of(batches).runsFrom(firstIndex).forEach(entries::addAll);
      entries.removeIf(entry -> entry.index() > highestIndex);
      boolean found = !entries.isEmpty() && entries.get(0).index() == firstIndex;
      return found ? List.copyOf(entries) : List.of();
    }
  }

  /** In the order of both numbers. */
  private final List<Retained> batches = new ArrayList<>();

  /** A received snapshot took the place of all entries up to here. */
  private long replacedIndex;

  /** The lowest index to which any of the batches has cut the log back. */
  private long lowestClamp = Long.MAX_VALUE;

  /** Notes a batch that is now the newest. */
  void add(long sequenceNr, LogBatch batch) {
    SnapshotDescriptor snapshot = batch.snapshot();
    if (snapshot != null) {
      // The snapshot replaces the log: nothing above it in earlier batches counts any more.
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

  /** Entries above {@code index} are gone from the log, so nobody rests on them. */
  private void clamp(long index) {
    lowestClamp = Math.min(lowestClamp, index);
    for (int at = batches.size() - 1; at >= 0 && batches.get(at).highestIndex() > index; at--) {
      Retained batch = batches.get(at);
      batches.set(at, new Retained(batch.sequenceNr(), index, batch.bytes(), batch.entries()));
    }
  }

  /** The place of the first batch with which the log goes beyond {@code index}. */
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
   * The last batch that a snapshot up to {@code index} replaces, with all before it. Never the
   * newest: it alone restates the hard state.
   *
   * @return its sequence number, or 0 if there is none
   */
  long lastReplacedBy(long index) {
    int last = Math.min(firstBeyond(index), batches.size() - 1) - 1;
    return last < 0 ? 0 : batches.get(last).sequenceNr();
  }

  /**
   * Where the log stands from an entry on: that one, the next, and as many more as there is room
   * for.
   *
   * @return null if the log does not go so far, or a received snapshot has replaced that entry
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
      boolean enough = bytes > maxBytes || last + 1 - first >= MOST_READ;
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

  /** Adds the batches that were written before all of these. */
  void prepend(RetainedBatches older) {
    older.clamp(lowestClamp);
    replacedIndex = Math.max(replacedIndex, older.replacedIndex);
    batches.addAll(0, older.batches);
    for (int at = 1; at < batches.size(); at++) {
      Retained batch = batches.get(at);
      long before = batches.get(at - 1).highestIndex();
      if (batch.highestIndex() < before) { // it has no entries
        batches.set(at, new Retained(batch.sequenceNr(), before, batch.bytes(), batch.entries()));
      }
    }
  }

  /**
   * Returns the sequence number of the last batch that can be deleted, or 0 if there is none.
   *
   * @param firstIndex the log from this entry on stays in any case
   * @param freeBytes the free space on the disk
   */
  long lastUnneeded(long firstIndex, KeptLog kept, long freeBytes) {
    int end = Math.max(0, Math.min(firstBeyond(firstIndex - 1), batches.size() - 1));
    long used = batches.subList(0, end).stream().mapToLong(Retained::storedBytes).sum();
    long room = kept.allowedBytes(Math.min(freeBytes, Long.MAX_VALUE - used) + used);
    long wanted = Math.max(kept.firstIndex() - 1, replacedIndex);
    int oldest = Math.max(firstBeyond(wanted), end - MOST_KEPT);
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
