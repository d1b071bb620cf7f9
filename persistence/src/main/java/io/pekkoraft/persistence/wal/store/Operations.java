package io.pekkoraft.persistence.wal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.wal.format.BatchBuilder;
import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.format.FileWindow;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.index.RecordLocation;
import io.pekkoraft.persistence.wal.index.RecordReader;
import io.pekkoraft.persistence.wal.index.WalIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The operations on the log. */
final class Operations {
  private Operations() {}

  /**
   * Returns the total encoded size of the events.
   *
   * @throws IllegalArgumentException if it exceeds the limit for one write
   */
  private static int encodedLength(List<EventRecord> events) {
    long sum = 0;
    for (EventRecord event : events) {
      sum += RecordFormat.encodedLength(event);
    }
    if (sum > EventRecord.MAX_ENCODED_BYTES) {
      throw new IllegalArgumentException(
          "a write of "
              + sum
              + " bytes is too large for the write-ahead log, which takes up to "
              + EventRecord.MAX_ENCODED_BYTES);
    }
    return (int) sum;
  }

  /** Writes events, all or none. */
  static final class Write implements WalOperation {
    private final List<EventRecord> events;
    private final int bytes;
    private final int[] offsets;
    private final WalCallback outcome;
    private @Nullable WalException refusal;

    Write(List<EventRecord> events, WalCallback outcome) {
      this.events = events;
      this.outcome = outcome;
      this.offsets = new int[events.size()];
      this.bytes = encodedLength(events);
    }

    @Override
    public int bytes() {
      return bytes;
    }

    @Override
    public boolean isRefusedWhenFull() {
      return true;
    }

    @Override
    public void compose(PendingBatch batch) {
      refusal = validate(batch);
      if (refusal != null) {
        return;
      }
      for (int i = 0; i < offsets.length; i++) {
        EventRecord event = events.get(i);
        offsets[i] = batch.builder().add(event, RecordFormat.encodedLength(event));
        batch.take(event.persistenceId(), event.sequenceNr());
      }
    }

    /**
     * Returns the reason to reject the write, or null. Checks all events first, because the write
     * is atomic.
     */
    private @Nullable WalException validate(PendingBatch batch) {
      String id = "";
      long highest = 0;
      for (EventRecord event : events) {
        if (!event.persistenceId().equals(id)) {
          id = event.persistenceId();
          highest = batch.highest(id);
          if (batch.index().isLost(id)) {
            return new EventsLostException(batch.directory(), id);
          }
        }
        if (event.sequenceNr() <= highest) {
          return new DuplicateSequenceNumberException(id, event.sequenceNr(), highest);
        }
        highest = event.sequenceNr();
      }
      return null;
    }

    @Override
    public void apply(WalIndex index, long segment, int batchOffset) {
      if (refusal != null) {
        return;
      }
      for (int i = 0; i < offsets.length; i++) {
        EventRecord event = events.get(i);
        index.put(
            event.persistenceId(),
            event.sequenceNr(),
            segment,
            batchOffset + offsets[i],
            RecordFormat.encodedLength(event));
      }
    }

    int written() {
      return refusal == null ? offsets.length : 0;
    }

    @Override
    public void complete(@Nullable Throwable failure) {
      outcome.done(failure == null ? refusal : failure);
    }
  }

  /** Deletes the events of an id up to a sequence number. */
  @SuppressWarnings("ArrayRecordComponent") // equals and hashCode are never used
  record Delete(String persistenceId, byte[] id, long sequenceNr, WalCallback outcome)
      implements WalOperation {

    static Delete of(String persistenceId, long sequenceNr, WalCallback outcome) {
      byte[] id = persistenceId.getBytes(UTF_8);
      return new Delete(persistenceId, id, sequenceNr, outcome);
    }

    @Override
    public int bytes() {
      return RecordFormat.encodedLength(id);
    }

    @Override
    public void compose(PendingBatch batch) {
      long to = Math.min(sequenceNr, batch.highest(persistenceId));
      if (to > batch.index().deletedTo(persistenceId)) {
        batch.builder().add(RecordFormat.DELETION, id, to, 0);
      }
    }

    @Override
    public void apply(WalIndex index, long segment, int batchOffset) {
      if (index.highest(persistenceId) > 0) {
        index.deleteTo(persistenceId, sequenceNr);
      }
    }

    @Override
    public void complete(@Nullable Throwable failure) {
      outcome.done(failure);
    }
  }

  /**
   * Records what was found in a damaged log. It marks the ids that may have lost events, and drops
   * the segments whose files are missing.
   */
  record Findings(Set<Long> missing, WalCallback outcome) implements WalOperation {
    @Override
    public int bytes() {
      return 0;
    }

    @Override
    public void compose(PendingBatch batch) {
      batch.index().lost().forEach(batch.builder()::addLost);
      for (long segment : missing) {
        batch.builder().add(RecordFormat.DROPPED_SEGMENT, RecordFormat.NO_BYTES, segment, 0);
      }
    }

    @Override
    public void apply(WalIndex index, long segment, int batchOffset) {}

    @Override
    public void complete(@Nullable Throwable failure) {
      outcome.done(failure);
    }
  }

  /**
   * Records that a persistence id was never used. A damaged log would otherwise reject writes for
   * that id, because its events might have been lost.
   */
  @SuppressWarnings("ArrayRecordComponent") // equals and hashCode are never used
  record NeverUsed(String persistenceId, byte[] id, WalCallback outcome) implements WalOperation {
    @Override
    public int bytes() {
      return RecordFormat.encodedLength(id);
    }

    @Override
    public void compose(PendingBatch batch) {
      batch.builder().add(RecordFormat.NEVER_USED, id, 0, 0);
    }

    @Override
    public void apply(WalIndex index, long segment, int batchOffset) {
      index.neverUsed(persistenceId);
    }

    @Override
    public void complete(@Nullable Throwable failure) {
      outcome.done(failure);
    }
  }

  /** Waits for everything queued before it. */
  record Barrier(WalCallback outcome) implements WalOperation {
    @Override
    public int bytes() {
      return 0;
    }

    @Override
    public void compose(PendingBatch batch) {}

    @Override
    public void apply(WalIndex index, long segment, int batchOffset) {}

    @Override
    public void complete(@Nullable Throwable failure) {
      // A barrier writes nothing, so a full disk does not fail it.
      outcome.done(failure instanceof WalFullException ? null : failure);
    }
  }

  /** Records that a segment is no longer part of the log, and then deletes its file. */
  record Drop(long segment, LongConsumer deleteFile, WalCallback outcome) implements WalOperation {
    @Override
    public int bytes() {
      return RecordFormat.encodedLength(RecordFormat.NO_BYTES);
    }

    @Override
    public void compose(PendingBatch batch) {
      batch.builder().add(RecordFormat.DROPPED_SEGMENT, RecordFormat.NO_BYTES, segment, 0);
    }

    @Override
    public void apply(WalIndex index, long inSegment, int batchOffset) {
      if (index.drop(segment)) {
        deleteFile.accept(segment);
      }
    }

    @Override
    public void complete(@Nullable Throwable failure) {
      outcome.done(failure);
    }
  }

  /** Copies some events of an old segment to the end of the log. */
  record Copy(
      Storage storage, List<WalIndex.LiveEvent> events, List<Integer> offsets, WalCallback outcome)
      implements WalOperation {

    Copy(Storage storage, List<WalIndex.LiveEvent> events, WalCallback outcome) {
      this(storage, events, new ArrayList<>(), outcome);
    }

    @Override
    public int bytes() {
      return events.stream().mapToInt(event -> event.location().length()).sum();
    }

    @Override
    public boolean isRefusedWhenFull() {
      return true;
    }

    @Override
    public void compose(PendingBatch batch) throws IOException {
      offsets.clear();
      if (events.stream().noneMatch(batch.index()::isLive)) {
        events.forEach(event -> offsets.add(-1)); // the segment's file may already be deleted
        return;
      }
      long from = events.get(0).location().segment();
      try (StorageFile file = storage.openForReading(SegmentFormat.fileName(from))) {
        FileWindow window = new FileWindow(file, 64 << 10);
        for (WalIndex.LiveEvent event : events) {
          offsets.add(batch.index().isLive(event) ? copy(event, window, batch.builder()) : -1);
        }
      } catch (IOException failed) {
        throw TransientIoException.isCauseOf(failed) ? new NotWrittenException(failed) : failed;
      }
    }

    private static int copy(WalIndex.LiveEvent event, FileWindow window, BatchBuilder builder)
        throws IOException {
      RecordLocation location = event.location();
      int at = RecordReader.load(window, event.persistenceId(), location);
      return builder.addCopy(window.bytes(), at, location.length());
    }

    @Override
    public void apply(WalIndex index, long segment, int batchOffset) {
      for (int i = 0; i < events.size(); i++) {
        if (offsets.get(i) >= 0) {
          index.move(events.get(i), segment, batchOffset + offsets.get(i));
        }
      }
    }

    @Override
    public void complete(@Nullable Throwable failure) {
      outcome.done(failure);
    }
  }
}
