package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.index.WalIndex;
import java.util.HashSet;
import java.util.Set;

/**
 * Builds the index from the records of a log, taken in order. Both {@link WalRecovery} and {@link
 * WalSalvage} use this class.
 */
public final class LogFold {
  private final WalIndex index = new WalIndex();
  private final Set<Long> expectedSegments = new HashSet<>();
  private final boolean strict;
  private boolean marked;

  /**
   * @param strict if true, an event whose sequence number does not increase is reported as damage.
   *     If false, the event is skipped
   */
  public LogFold(boolean strict) {
    this.strict = strict;
  }

  public WalIndex index() {
    return index;
  }

  /**
   * Returns the segments that are still part of the log according to its records. The set is empty
   * if no {@link BatchHeader#OPENING} batch has been read.
   */
  Set<Long> expectedSegments() {
    return expectedSegments;
  }

  /** Returns whether the last batch is a {@link BatchHeader#MARK}. */
  boolean isMarked() {
    return marked;
  }

  /** Applies an intact batch. */
  void apply(BatchHeader batch, byte[] bytes, int from, int to, String name) {
    begin(batch, true);
    for (int at = from; at < to; at += RecordFormat.length(bytes, at)) {
      int offset = batch.offset() + BatchHeader.BYTES + (at - from);
      applyRecord(bytes, at, batch.segment(), offset, name);
    }
  }

  /**
   * Begins a batch. The caller applies the batch's records afterwards.
   *
   * @param whole whether the body is intact. An intact opening batch lists all ids that may have
   *     lost events, and its list replaces the set collected so far. The collected set may have too
   *     many ids, because the record that declared an id usable again may have been in a segment
   *     that has since been deleted
   */
  public void begin(BatchHeader batch, boolean whole) {
    if (batch.kind() == BatchHeader.OPENING) {
      expectedSegments.clear();
      if (whole) {
        index.forgetLost();
      }
    }
    marked = batch.kind() == BatchHeader.MARK;
  }

  void applyRecord(byte[] bytes, int at, long segment, int offset, String name) {
    long number = RecordFormat.sequenceNr(bytes, at);
    switch (RecordFormat.type(bytes, at)) {
      case RecordFormat.LIVE_SEGMENT -> expectedSegments.add(number);
      case RecordFormat.DROPPED_SEGMENT -> expectedSegments.remove(number);
      case RecordFormat.DELETION -> index.deleteTo(RecordFormat.persistenceId(bytes, at), number);
      case RecordFormat.CATALOGUE -> {
        String id = RecordFormat.persistenceId(bytes, at);
        index.raiseHighest(id, number);
        index.deleteTo(id, RecordFormat.second(bytes, at));
      }
      case RecordFormat.LOST -> index.lose(RecordFormat.persistenceId(bytes, at));
      case RecordFormat.NEVER_USED -> {
        if (number == 0) {
          index.neverUsed(RecordFormat.persistenceId(bytes, at));
        }
      }
      default -> applyEvent(bytes, at, segment, offset, name);
    }
  }

  private void applyEvent(byte[] bytes, int at, long segment, int offset, String name) {
    String id = RecordFormat.persistenceId(bytes, at);
    long number = RecordFormat.sequenceNr(bytes, at);
    boolean copied = RecordFormat.type(bytes, at) == RecordFormat.COPIED_EVENT;
    if (!copied && number <= index.highest(id)) {
      if (!strict) {
        return;
      }
      throw new WalDamagedException(
          name, offset, "event " + number + " of [" + id + "] follows event " + index.highest(id));
    }
    if (number > index.deletedTo(id)) {
      index.put(id, number, segment, offset, RecordFormat.length(bytes, at));
    }
  }
}
