package io.pekkoraft.persistence.wal.recovery;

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
 * Reads a log of which parts are damaged, and finds out which persistence ids may have lost events.
 * Nothing is cut off: the others are served as before.
 *
 * <p>A loss shows in two ways. Numbers of an id are missing below its highest one. And an id of
 * which nothing was said behind the last damage may have lost its newest events. The catalogue at
 * the start of each segment says something of every id, so only damage in the newest segment leaves
 * that open. A lost deletion is undone.
 */
public final class WalSalvage {
  private static final Logger LOG = LoggerFactory.getLogger(WalSalvage.class);

  private final Storage storage;
  private final ReadBuffer buffer;
  private final WalDamagedException cause;
  private final LogFold fold = new LogFold(false);
  private final List<WalDamagedException> damage = new ArrayList<>();
  private final TreeSet<Long> damaged = new TreeSet<>();

  /** What was read of each segment. */
  private final TreeMap<Long, SegmentSalvage.Result> scanned = new TreeMap<>();

  /** Where segments end that have no seal, though others follow; until the next batch is read. */
  private final List<Place> unsealed = new ArrayList<>();

  /** Ids of which something was said behind the last damage. */
  private final Set<String> heardOf = new HashSet<>();

  private boolean hasGap;

  /** Whether something is lost behind the newest opening, which names all ids. */
  private boolean hasGapAtEnd;

  private LogEnd end = LogEnd.NONE;

  private record Place(long segment, int offset) {}

  /**
   * @param cause why the log cannot be read as it should
   */
  public WalSalvage(Storage storage, ReadBuffer buffer, WalDamagedException cause) {
    this.storage = storage;
    this.buffer = buffer;
    this.cause = cause;
  }

  /**
   * Reads what can be read.
   *
   * @throws WalDamagedException if even whose log it is cannot be said, or nothing of it is left
   */
  public RecoveredWal run() throws IOException {
    List<String> files = storage.list();
    if (!files.contains(SegmentFormat.STORE_FILE)) {
      throw cause;
    }
    return run(files, WalRecovery.readStore(storage));
  }

  /** The same, if no store file says whose log it is: its segments do. */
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
              SegmentFormat.fileName(tail), last.end(), "what followed is missing"));
    }
    Set<Long> missing = new TreeSet<>(fold.expectedSegments());
    missing.removeAll(scanned.keySet());
    missing.forEach(
        segment -> {
          WalDamagedException lost =
              new WalDamagedException(
                  SegmentFormat.fileName(segment), 0, "the segment is missing, it was in use");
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
    missUnsealedEnds();
  }

  /** Of segments that were in use, nobody knows how much more of them there was. */
  private void missUnsealedEnds() {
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

  /** Between what was read before and what is read next, something was and is lost. */
  private void gap() {
    hasGap = true;
    hasGapAtEnd = true;
    heardOf.clear();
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

  /** A segment of another store is refused; one whose header is damaged is read by its batches. */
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

  /** Folds what a scanner finds, and keeps account of what is between. */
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
          // The batches are of two histories of the log, and nothing tells which is the current
          // one.
          throw cause;
        }
        gap();
        damaged.add(end.segment());
      }
      if (header.previous().equals(end)) {
        unsealed.clear();
      }
      missUnsealedEnds();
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
        heardOf.add(RecordFormat.persistenceId(bytes, at));
      }
    }

    @Override
    public void gap() {
      WalSalvage.this.gap();
    }
  }

  /**
   * @param isAnythingMissing whether there is a gap, or a segment that was in use is not there
   */
  private void findLost(boolean isAnythingMissing) {
    WalIndex index = fold.index();
    index.forEachEvent(
        (id, events) -> {
          boolean hasHole = events.size() < events.highest() - events.deletedTo();
          if ((isAnythingMissing && hasHole) || (hasGapAtEnd && !heardOf.contains(id))) {
            index.lose(id);
          }
        });
    if (hasGapAtEnd) {
      index.lose("");
    }
  }

  private void cleanUp(List<String> files, long tail, SegmentSalvage.Result last)
      throws IOException {
    // Also if the log goes on in the next segment: now it is known that the batch was the last one.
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

  /** All the damage that was met, at least one, in the order in which the log was read. */
  public List<WalDamagedException> damage() {
    return damage.isEmpty() ? List.of(cause) : damage;
  }

  /** Logs what was found, once it was read. */
  void report(Set<Long> missing) {
    LOG.error(
        "Write-ahead log [{}] is damaged: {}. These may have lost events, and are refused: {}. All"
            + " others are served; what is still needed in damaged files is moved, and they are"
            + " kept under names that end in .damaged.",
        storage.describe(),
        damage().stream().map(Throwable::getMessage).toList(),
        fold.index().lost().stream().map(id -> id.isEmpty() ? "ids not known" : id).toList());
    LOG.debug("missing segments: {}", missing);
  }
}
