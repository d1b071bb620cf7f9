package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.log.Printable;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.ReadBuffer;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.index.WalIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a damaged log, and determines which persistence ids may have lost events. The log is not
 * truncated and all other ids stay usable, because one bad sector must not stop all groups of a
 * node.
 *
 * <p>An id may have lost events in two cases: its sequence numbers have a gap, or no record after
 * the last damaged place confirms its highest number. Each segment starts with the highest number
 * of every id, so the second case arises only from damage in the newest segment. If a deletion
 * record is lost, the events that it deleted reappear.
 */
public final class WalSalvage {
  private static final Logger LOG = LoggerFactory.getLogger(WalSalvage.class);

  private final Storage storage;
  private final ReadBuffer buffer;
  private final WalDamagedException cause;
  private final LogFold fold = new LogFold(false);
  private final List<WalDamagedException> damage = new ArrayList<>();
  private final TreeSet<Long> damaged = new TreeSet<>();

  /** The scan result of each segment. */
  private final TreeMap<Long, SegmentSalvage.Result> scanned = new TreeMap<>();

  /**
   * The ends of the segments that are followed by another segment but lack their final {@link
   * BatchHeader#SEAL} batch. The header of the next batch records where its predecessor ended, and
   * so shows whether data is missing at such an end.
   */
  private final List<Place> unsealed = new ArrayList<>();

  /**
   * The ids whose highest sequence number is confirmed by a record after the last place where data
   * is missing.
   */
  private final Set<String> confirmedAfterGap = new HashSet<>();

  private boolean hasGap;

  /**
   * Whether data is missing after the newest {@link BatchHeader#OPENING} batch, which starts a
   * segment and lists all ids.
   */
  private boolean hasGapAtEnd;

  private LogEnd end = LogEnd.NONE;

  private record Place(long segment, int offset) {}

  /**
   * @param cause the damage that made normal recovery fail
   */
  public WalSalvage(Storage storage, ReadBuffer buffer, WalDamagedException cause) {
    this.storage = storage;
    this.buffer = buffer;
    this.cause = cause;
  }

  /**
   * Salvages all readable records.
   *
   * @throws WalDamagedException if the store id is unknown, or nothing is readable
   */
  public RecoveredWal run() throws IOException {
    List<String> files = storage.list();
    if (!files.contains(SegmentFormat.STORE_FILE)) {
      throw cause;
    }
    return run(files, WalRecovery.readStore(storage));
  }

  /** Salvages the log with the store id from a segment header, ignoring the store file. */
  public RecoveredWal runWithoutStoreFile() throws IOException {
    List<String> files = storage.list();
    for (String name : files) {
      UUID store = SegmentFormat.isSegment(name) ? ownerOrNull(name) : null;
      if (store != null) {
        return run(files, store);
      }
    }
    throw cause;
  }

  private @Nullable UUID ownerOrNull(String segment) throws IOException {
    try (StorageFile file = storage.openForReading(segment)) {
      return SegmentFormat.owner(file, SegmentFormat.number(segment));
    } catch (WalDamagedException headerDamaged) {
      return null;
    }
  }

  private RecoveredWal run(List<String> files, UUID store) throws IOException {
    scanAll(files, store);
    long tail = scanned.lastKey();
    SegmentSalvage.Result last = Objects.requireNonNull(scanned.get(tail));
    if (last.sealed() || last.full()) {
      gap();
      damage.add(
          new WalDamagedException(
              SegmentFormat.fileName(tail), last.end(), "the next segment is missing"));
    }
    Set<Long> missing = new TreeSet<>(fold.expectedSegments());
    missing.removeAll(scanned.keySet());
    missing.forEach(segment -> {
      WalDamagedException lost =
          new WalDamagedException(
              SegmentFormat.fileName(segment), 0, "the segment is missing but was in use");
      damage.add(lost);
    });
    findLost(hasGap || !missing.isEmpty());
    boolean fresh = damaged.contains(tail) || last.sealed() || last.full();
    cleanUp(files, tail, last);
    return new RecoveredWal(
        store,
        fold.index(),
        end,
        fresh ? tail + 1 : tail,
        fresh ? SegmentFormat.HEADER_BYTES : last.end(),
        !fresh && fold.isMarked(),
        damaged,
        missing,
        fresh);
  }

  private void scanAll(List<String> files, UUID store) throws IOException {
    List<Long> segments =
        files.stream().filter(SegmentFormat::isSegment).map(SegmentFormat::number).toList();
    long lastUsed = 0;
    for (long segment : segments) {
      if (hasBatch(segment, store)) {
        lastUsed = segment;
      }
    }
    if (lastUsed == 0) {
      throw cause;
    }
    for (long segment : segments) {
      if (segment <= lastUsed) {
        SegmentSalvage.Result result = scan(segment, store, segment == lastUsed);
        scanned.put(segment, result);
        if (segment < lastUsed && !result.sealed()) {
          unsealed.add(new Place(segment, result.end()));
        }
      }
    }
    reportUnsealedEnds();
  }

  /** Reports the unsealed segments as damaged, because batches may be missing at their ends. */
  private void reportUnsealedEnds() {
    for (Place place : unsealed) {
      gap();
      damaged.add(place.segment());
      damage.add(
          new WalDamagedException(
              SegmentFormat.fileName(place.segment()),
              place.offset(),
              "the segment ends without a seal, but others follow"));
    }
    unsealed.clear();
  }

  /** Records that data is missing at the current position. */
  private void gap() {
    hasGap = true;
    hasGapAtEnd = true;
    confirmedAfterGap.clear();
  }

  private boolean hasBatch(long segment, UUID store) throws IOException {
    try (StorageFile file = storage.openForReading(SegmentFormat.fileName(segment))) {
      SegmentScanner scanner =
          new SegmentScanner(file, segment, store.getMostSignificantBits(), buffer);
      return scanner.hasBatch();
    }
  }

  private SegmentSalvage.Result scan(long segment, UUID store, boolean last) throws IOException {
    String name = SegmentFormat.fileName(segment);
    try (StorageFile file = storage.openForReading(name)) {
      requireOwn(file, segment, store);
      fold.index().addSegment(segment);
      SegmentScanner scanner =
          new SegmentScanner(file, segment, store.getMostSignificantBits(), buffer);
      SegmentSalvage.Result result =
          SegmentSalvage.salvage(scanner, last, new Folding(segment, name));
      if (!result.damage().isEmpty()) {
        damaged.add(segment);
        damage.addAll(result.damage());
      }
      return result;
    }
  }

  /** Rejects a segment of another store. A segment with a damaged header is still scanned. */
  private void requireOwn(StorageFile file, long segment, UUID store) throws IOException {
    UUID owner;
    try {
      owner = SegmentFormat.owner(file, segment);
    } catch (WalDamagedException headerDamaged) {
      damaged.add(segment);
      damage.add(headerDamaged);
      return;
    }
    if (!owner.equals(store)) {
      throw new WalDamagedException(
          SegmentFormat.fileName(segment), 16, "the segment belongs to another store");
    }
  }

  /** Applies the salvaged records to the index, and tracks gaps between batches. */
  private final class Folding implements SegmentSalvage.Visitor {
    private final long segment;
    private final String name;

    Folding(long segment, String name) {
      this.segment = segment;
      this.name = name;
    }

    @Override
    public void batch(BatchHeader header, LogEnd after, boolean whole) {
      boolean known = end.segment() == segment || end.segment() == segment - 1;
      if (known && !end.equals(LogEnd.NONE) && !header.previous().equals(end)) {
        if (header.previous().batchNumber() <= end.batchNumber()) {
          // This batch conflicts with an earlier one, so the files come from two copies of the log
          // that have diverged. Either copy could be the current one, so nothing can be salvaged.
          throw cause;
        }
        gap();
        damaged.add(end.segment());
      }
      if (header.previous().equals(end)) {
        unsealed.clear();
      }
      reportUnsealedEnds();
      fold.begin(header, whole);
      if (header.kind() == BatchHeader.OPENING) {
        hasGapAtEnd = false;
      }
      end = after;
    }

    @Override
    public void record(byte[] bytes, int at, int offset) {
      fold.applyRecord(bytes, at, segment, offset, name);
      int type = RecordFormat.type(bytes, at);
      boolean tellsHighest =
          type == RecordFormat.EVENT
              || type == RecordFormat.CATALOGUE
              || type == RecordFormat.NEVER_USED;
      if (tellsHighest && hasGapAtEnd) {
        confirmedAfterGap.add(RecordFormat.persistenceId(bytes, at));
      }
    }

    @Override
    public void gap() {
      WalSalvage.this.gap();
    }
  }

  /**
   * @param isAnythingMissing whether any data is missing, either inside a segment or because a
   *     whole segment is gone
   */
  private void findLost(boolean isAnythingMissing) {
    WalIndex index = fold.index();
    index.forEachEvent((id, events) -> {
      boolean hasHole = events.size() < events.highest() - events.deletedTo();
      if ((isAnythingMissing && hasHole) || (hasGapAtEnd && !confirmedAfterGap.contains(id))) {
        index.lose(id);
      }
    });
    if (hasGapAtEnd) {
      index.lose("");
    }
  }

  private void cleanUp(List<String> files, long tail, SegmentSalvage.Result last)
      throws IOException {
    // Overwrite a torn (partially written) last batch with zeros, even if writing continues in a
    // new segment. Otherwise the next recovery would find batches after it, and would take it for
    // damage.
    boolean cutOff = last.endsTorn() || !damaged.contains(tail);
    if (cutOff && last.dirtyEnd() > last.end()) {
      WalRecovery.wipe(storage, tail, last.end(), last.dirtyEnd());
    }
    for (String name : files) {
      boolean prepared = SegmentFormat.isSegment(name) && SegmentFormat.number(name) > tail;
      if (prepared || SegmentFormat.isTemporary(name)) {
        storage.delete(name);
      }
    }
    storage.syncDirectory();
  }

  /** Returns all damage in scan order. The list is never empty. */
  public List<WalDamagedException> damage() {
    return damage.isEmpty() ? List.of(cause) : damage;
  }

  /** Logs the result of the salvage. */
  void report(Set<Long> missing) {
    LOG.error(
        "Write-ahead log [{}] is damaged: {}. These persistence ids may have lost events,"
            + " and are refused: {}. All others are served. Live events are copied out of the"
            + " damaged files, which are kept under names that end in .damaged.",
        storage.describe(),
        damage().stream().map(Throwable::getMessage).toList(),
        fold.index().lost().stream()
            .map(id -> id.isEmpty() ? "ids not known" : Printable.of(id))
            .toList());
    LOG.debug("missing segments: {}", missing);
  }
}
