package io.pekkoraft.persistence.wal.inspection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.format.FileWindow;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.ReadBuffer;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.index.RecordLocation;
import io.pekkoraft.persistence.wal.index.RecordReader;
import io.pekkoraft.persistence.wal.index.WalIndex;
import io.pekkoraft.persistence.wal.recovery.RecoveredWal;
import io.pekkoraft.persistence.wal.recovery.SegmentScanner;
import io.pekkoraft.persistence.wal.recovery.SegmentVerifier;
import io.pekkoraft.persistence.wal.recovery.WalRecovery;
import io.pekkoraft.persistence.wal.recovery.WalSalvage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Inspects a write-ahead log that is not in use. It applies the same checks as recovery, and only
 * {@link #cutOffTornTail} changes files. Not thread-safe.
 */
public final class LogInspection {
  private static final int REPLAY_STEP = 64 << 10;

  private final Storage storage;

  /** The index that the last {@link #verify} or {@link #salvage} built. */
  private @Nullable WalIndex index;

  /**
   * The contents of an intact log.
   *
   * @param lost the persistence ids that may have lost events through earlier damage. The empty
   *     string stands for all ids that the log does not know
   * @param tornTail the incomplete batch that the next start will discard, or null
   * @param leftOvers files that the next start will delete
   */
  public record Contents(
      List<Segment> segments,
      List<PersistenceId> ids,
      Set<String> lost,
      @Nullable TornTail tornTail,
      List<String> leftOvers) {}

  /**
   * A file of the log.
   *
   * @param bytes the file size
   * @param liveEvents the number of events in the file that are not deleted
   */
  public record Segment(String file, long bytes, int liveEvents) {}

  /**
   * The statistics of one persistence id.
   *
   * @param highest the highest sequence number ever written
   * @param deletedTo the highest deleted sequence number
   * @param bytes the total size of the events that are not deleted
   */
  public record PersistenceId(String id, long highest, long deletedTo, int events, long bytes) {}

  /**
   * Describes what would happen if a node opened a damaged log.
   *
   * @param damage all damage that was found; never empty
   * @param lost the ids that would be rejected because they may have lost events. The empty string
   *     stands for all ids that the log does not know
   * @param ids the ids that remain in the log
   */
  public record Salvage(
      List<WalDamagedException> damage, Set<String> lost, List<PersistenceId> ids) {}

  /**
   * One batch.
   *
   * @param kind "data", "mark", "seal" or "opening". {@link BatchHeader} explains these kinds
   */
  public record Batch(String file, long offset, String kind, long number, int bytes, int records) {}

  /**
   * One record. The components from {@code serializerId} on are set only for events. Tags are
   * sorted.
   */
  @SuppressWarnings("ArrayRecordComponent") // the array is never compared
  public record Entry(
      String file,
      long offset,
      String type,
      String persistenceId,
      long sequenceNr,
      long timestamp,
      int serializerId,
      String manifest,
      String writerUuid,
      byte[] payload,
      List<String> tags) {}

  /** Receives the batches and records in the order in which they were written. */
  public interface Visitor {
    void batch(Batch batch);

    void record(Entry entry);

    /** Called when the rest of a segment is unreadable. */
    void unreadable(WalException problem);
  }

  private LogInspection(Storage storage) {
    this.storage = storage;
  }

  /** Inspects the log in a directory. The directory must not change during the inspection. */
  public static LogInspection of(Storage storage) {
    return new LogInspection(storage);
  }

  /** Returns whether the directory contains a segment or a store file. */
  public boolean isLog() throws IOException {
    return storage.list().stream()
        .anyMatch(name -> SegmentFormat.isSegment(name) || name.equals(SegmentFormat.STORE_FILE));
  }

  /**
   * Verifies the whole log, as opening it would.
   *
   * @throws WalException if the log is damaged or has an unsupported version, or the directory is
   *     not a log
   */
  public Contents verify() throws IOException {
    ReadOnlyStorage readOnly = new ReadOnlyStorage(storage);
    RecoveredWal recovered = WalRecovery.recover(readOnly);
    List<Segment> segments = new ArrayList<>();
    List<PersistenceId> ids = new ArrayList<>();
    Set<String> lost = Set.of();
    if (recovered != null) {
      WalIndex found = recovered.index();
      index = found;
      lost = found.lost();
      for (long number : found.liveSegments()) {
        String name = SegmentFormat.fileName(number);
        try (StorageFile file = storage.openForReading(name)) {
          segments.add(new Segment(name, file.size(), found.liveCount(number)));
        }
      }
      ids.addAll(ids(found));
    }
    return new Contents(segments, ids, lost, readOnly.tornTail(), readOnly.deletions());
  }

  /**
   * Determines which ids have lost events, as opening the log would.
   *
   * @param damage the exception that {@link #verify} threw
   * @throws WalException if the log is too damaged to open
   */
  public Salvage salvage(WalDamagedException damage) throws IOException {
    return salvage(damage, WalSalvage::run);
  }

  /**
   * Like {@link #salvage(WalDamagedException)}, but also works if the store file, which holds the
   * log's id, is lost or damaged. The id is then taken from the segments. A node never opens such a
   * log, but an operator can still use its events to recover a Raft group.
   *
   * @throws WalException if nothing is readable
   */
  public Salvage salvageAll(WalDamagedException damage) throws IOException {
    return salvage(damage, WalSalvage::runWithoutStoreFile);
  }

  private interface Run {
    RecoveredWal of(WalSalvage salvage) throws IOException;
  }

  private Salvage salvage(WalDamagedException damage, Run run) throws IOException {
    WalSalvage salvage = new WalSalvage(new ReadOnlyStorage(storage), new ReadBuffer(), damage);
    RecoveredWal salvaged = run.of(salvage);
    index = salvaged.index();
    return new Salvage(salvage.damage(), salvaged.index().lost(), ids(salvaged.index()));
  }

  private static List<PersistenceId> ids(WalIndex index) {
    List<PersistenceId> ids = new ArrayList<>();
    index.forEachId((id, highest, deletedTo) -> ids.add(liveOf(index, id, highest, deletedTo)));
    return ids;
  }

  /**
   * Passes the live events of an id to the visitor, in sequence number order.
   *
   * @param from the first sequence number
   * @throws WalDamagedException if an event is missing or corrupt
   * @throws IllegalStateException if neither {@link #verify} nor {@link #salvage} has been called
   */
  public void replay(String persistenceId, long from, Consumer<Entry> visitor) throws IOException {
    replay(
        persistenceId,
        from,
        (name, event, bytes, at) -> visitor.accept(entry(name, event.offset(), bytes, at)));
  }

  /** Receives an event's location and encoded record. */
  private interface Reader {
    void event(String file, RecordLocation event, byte[] bytes, int at) throws IOException;
  }

  private void replay(String persistenceId, long from, Reader reader) throws IOException {
    if (index == null) {
      throw new IllegalStateException("the log was not read yet");
    }
    List<RecordLocation> events = index.pin(persistenceId, from, Long.MAX_VALUE, Integer.MAX_VALUE);
    int next = 0;
    while (next < events.size()) {
      long segment = events.get(next).segment();
      String name = SegmentFormat.fileName(segment);
      try (StorageFile file = storage.openForReading(name)) {
        FileWindow window = new FileWindow(file, REPLAY_STEP);
        while (next < events.size() && events.get(next).segment() == segment) {
          RecordLocation event = events.get(next++);
          int at = RecordReader.load(window, persistenceId, event);
          reader.event(name, event, window.bytes(), at);
        }
      }
    }
  }

  /** Copies an id's events into a log that does not contain the id yet. */
  void copy(PersistenceId id, OfflineLog to) throws IOException {
    replay(id.id(), 0, (name, event, bytes, at) -> to.write(RecordFormat.decode(bytes, at)));
    if (id.events() == 0 && id.highest() > 0) {
      to.keepHighest(id.id(), id.highest());
    }
  }

  private static PersistenceId liveOf(WalIndex index, String id, long highest, long deletedTo) {
    List<RecordLocation> live = index.pin(id, 0, Long.MAX_VALUE, Integer.MAX_VALUE);
    long bytes = live.stream().mapToLong(RecordLocation::length).sum();
    return new PersistenceId(id, highest, deletedTo, live.size(), bytes);
  }

  /** Visits all readable batches and records, segment by segment, even in a damaged log. */
  public void visit(Visitor visitor) throws IOException {
    for (String name : storage.list()) {
      if (SegmentFormat.isSegment(name)) {
        try {
          visit(name, visitor);
        } catch (WalException problem) {
          visitor.unreadable(problem);
        }
      }
    }
  }

  private void visit(String name, Visitor visitor) throws IOException {
    long segment = SegmentFormat.number(name);
    try (StorageFile file = storage.openForReading(name)) {
      byte[] header = SegmentFormat.readHeader(file, segment);
      // Check the header against the size that it states, not the actual file size, so that a
      // truncated file is still read up to its end.
      long size = SegmentFormat.statedSize(header);
      long storeTag = SegmentFormat.checkHeader(header, segment, size).getMostSignificantBits();
      LogEnd previous = segment == 1 ? LogEnd.NONE : null;
      SegmentScanner scanner = new SegmentScanner(file, segment, storeTag, new ReadBuffer());
      SegmentVerifier.verify(
          scanner,
          previous,
          (batch, bytes, from, to) -> show(name, batch, bytes, from, to, visitor));
    }
  }

  private static void show(
      String name, BatchHeader batch, byte[] bytes, int from, int to, Visitor visitor) {
    visitor.batch(
        new Batch(
            name,
            batch.offset(),
            kind(batch.kind()),
            batch.previous().batchNumber() + 1,
            batch.length(),
            batch.records()));
    for (int at = from; at < to; at += RecordFormat.length(bytes, at)) {
      visitor.record(entry(name, batch.offset() + BatchHeader.BYTES + (at - from), bytes, at));
    }
  }

  private static Entry entry(String name, long offset, byte[] bytes, int at) {
    int type = RecordFormat.type(bytes, at);
    if (type == RecordFormat.EVENT || type == RecordFormat.COPIED_EVENT) {
      EventRecord event = RecordFormat.decode(bytes, at);
      return new Entry(
          name,
          offset,
          type == RecordFormat.EVENT ? "event" : "copied event",
          event.persistenceId(),
          event.sequenceNr(),
          event.timestamp(),
          event.payload().serializerId(),
          new String(event.payload().manifest(), UTF_8),
          new String(event.writerUuid(), UTF_8),
          event.payload().bytes(),
          event.tagTexts());
    }
    return new Entry(
        name,
        offset,
        control(type),
        RecordFormat.persistenceId(bytes, at),
        RecordFormat.sequenceNr(bytes, at),
        RecordFormat.second(bytes, at),
        0,
        "",
        "",
        RecordFormat.NO_BYTES,
        List.of());
  }

  private static String control(int type) {
    return switch (type) {
      case RecordFormat.DELETION -> "deletion";
      case RecordFormat.CATALOGUE -> "catalogue";
      case RecordFormat.LIVE_SEGMENT -> "live segment";
      case RecordFormat.DROPPED_SEGMENT -> "dropped segment";
      case RecordFormat.LOST -> "lost";
      case RecordFormat.NEVER_USED -> "never used";
      default -> "type " + type;
    };
  }

  private static String kind(int kind) {
    return switch (kind) {
      case BatchHeader.DATA -> "data";
      case BatchHeader.MARK -> "mark";
      case BatchHeader.SEAL -> "seal";
      case BatchHeader.OPENING -> "opening";
      default -> "kind " + kind;
    };
  }

  /**
   * Discards a {@link TornTail} and deletes leftover files, as the next start would.
   *
   * @throws WalException if the log is damaged; then nothing is changed
   */
  public void cutOffTornTail() throws IOException {
    verify();
    WalRecovery.recover(storage);
  }
}
