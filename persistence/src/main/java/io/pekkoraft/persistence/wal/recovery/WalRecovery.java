package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.wal.format.ByteFields;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.ReadBuffer;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.index.WalIndex;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and verifies the whole log when it is opened. If the verification succeeds, this class
 * overwrites a torn (partially written) last batch with zeros, and deletes leftover files. If the
 * log is damaged, {@link WalSalvage} determines which persistence ids have lost events.
 */
public final class WalRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(WalRecovery.class);

  private final Storage storage;
  private final ReadBuffer buffer;
  private final boolean inspecting;
  private final OpeningProgress progress;
  private final LogFold fold = new LogFold(true);
  private final WalIndex index = fold.index();
  private final Set<Long> expectedSegments = fold.expectedSegments();
  private SegmentVerifier.@Nullable Tail tail;
  private long tailSegment;

  private WalRecovery(
      Storage storage, ReadBuffer buffer, boolean inspecting, OpeningProgress progress) {
    this.storage = storage;
    this.buffer = buffer;
    this.inspecting = inspecting;
    this.progress = progress;
  }

  /**
   * Recovers the log for an inspection tool. It does not salvage a damaged log, and it logs no
   * warnings.
   *
   * @return the result, or null if the directory has no log yet and one may be created
   */
  public static @Nullable RecoveredWal recover(Storage storage) throws IOException {
    return new WalRecovery(storage, new ReadBuffer(), true, new OpeningProgress()).run();
  }

  /**
   * Recovers the log so that a node can use it. If the log is damaged, its intact parts are
   * salvaged. Returns null if there is no log yet.
   */
  public static @Nullable RecoveredWal recoverOrSalvage(Storage storage, OpeningProgress progress)
      throws IOException {
    ReadBuffer buffer = new ReadBuffer();
    try {
      return new WalRecovery(storage, buffer, false, progress).run();
    } catch (WalDamagedException damage) {
      progress.salvaging();
      WalSalvage salvage = new WalSalvage(storage, buffer, damage);
      RecoveredWal salvaged = salvage.run();
      salvage.report(salvaged.missing());
      return salvaged;
    }
  }

  private @Nullable RecoveredWal run() throws IOException {
    List<String> files = storage.list();
    List<Long> segments =
        files.stream().filter(SegmentFormat::isSegment).map(SegmentFormat::number).toList();
    if (!files.contains(SegmentFormat.STORE_FILE)) {
      requireUnused(files, segments);
      deleteAll(files);
      return null;
    }
    UUID store = readStore(storage);
    if (segments.isEmpty()) {
      throw new WalDamagedException(SegmentFormat.fileName(1), 0, "all segments are missing");
    }
    for (int i = 0; i < segments.size(); i++) {
      progress.verifying(i + 1, segments.size());
      scan(segments.get(i), store);
    }
    SegmentVerifier.Tail end = requireTail(segments);
    requireAllSegments(segments);
    cleanUp(files, segments, end);
    return RecoveredWal.sound(store, index, end.end(), tailSegment, end.offset(), fold.isMarked());
  }

  /**
   * Checks a directory that lacks the store file, which holds the log's id. Such a directory may
   * contain only {@link SetAsideFiles} and the leftovers of an interrupted attempt to create a log.
   */
  private void requireUnused(List<String> files, List<Long> segments) throws IOException {
    List<String> foreign =
        files.stream()
            .filter(name -> !SegmentFormat.isSegment(name))
            .filter(name -> !SegmentFormat.isTemporary(name))
            .filter(name -> !SetAsideFiles.isSetAside(name))
            .toList();
    if (!foreign.isEmpty()) {
      throw new ForeignDirectoryException(storage.describe(), foreign);
    }
    for (long segment : segments) {
      if (segment != 1 || hasContent(segment)) {
        throw new WalDamagedException(
            SegmentFormat.STORE_FILE, 0, "the store file is missing, but there are segments");
      }
    }
  }

  private boolean hasContent(long segment) throws IOException {
    try (StorageFile file = storage.openForReading(SegmentFormat.fileName(segment))) {
      byte[] piece = new byte[64 << 10];
      long at = SegmentFormat.HEADER_BYTES;
      int read = file.read(at, piece, 0, piece.length);
      while (read > 0 && ByteFields.allZero(piece, 0, read)) {
        at += read;
        read = file.read(at, piece, 0, piece.length);
      }
      return read > 0;
    }
  }

  private void deleteAll(List<String> files) throws IOException {
    for (String name : files) {
      if (!SetAsideFiles.isSetAside(name)) {
        storage.delete(name);
      }
    }
  }

  static UUID readStore(Storage storage) throws IOException {
    try (StorageFile file = storage.openForReading(SegmentFormat.STORE_FILE)) {
      byte[] bytes = new byte[SegmentFormat.STORE_FILE_BYTES];
      if (file.size() != bytes.length || file.read(0, bytes, 0, bytes.length) != bytes.length) {
        throw new WalDamagedException(SegmentFormat.STORE_FILE, 0, "the file's length is wrong");
      }
      return SegmentFormat.decodeStore(bytes);
    }
  }

  private void scan(long segment, UUID store) throws IOException {
    String name = SegmentFormat.fileName(segment);
    try (StorageFile file = storage.openForReading(name)) {
      if (!SegmentFormat.owner(file, segment).equals(store)) {
        throw new WalDamagedException(name, 16, "the segment belongs to another store");
      }
      SegmentScanner scanner =
          new SegmentScanner(file, segment, store.getMostSignificantBits(), buffer);
      SegmentVerifier.Tail before = tail;
      if (before != null && !before.sealed()) {
        requirePrepared(scanner, name, before);
        return;
      }
      index.addSegment(segment);
      LogEnd previous = segment == 1 ? LogEnd.NONE : null;
      if (before != null && tailSegment == segment - 1) {
        previous = before.end();
      }
      tail =
          SegmentVerifier.verify(
              scanner,
              previous,
              (batch, bytes, from, to) -> fold.apply(batch, bytes, from, to, name));
      tailSegment = segment;
    }
  }

  /**
   * Checks that a segment is only preallocated and has no batch. That must hold if an earlier
   * segment has no seal, which is the batch that ends a finished segment.
   */
  private void requirePrepared(SegmentScanner scanner, String name, SegmentVerifier.Tail before)
      throws IOException {
    if (scanner.hasBatch()) {
      throw new WalDamagedException(
          SegmentFormat.fileName(tailSegment),
          before.offset(),
          "the segment ends without a seal, but [" + name + "] holds a batch");
    }
  }

  private SegmentVerifier.Tail requireTail(List<Long> segments) {
    SegmentVerifier.Tail end = tail;
    if (end == null) {
      throw new IllegalStateException("no segment was read of " + segments);
    }
    if (end.sealed()) {
      throw new WalDamagedException(
          SegmentFormat.fileName(tailSegment + 1), 0, "the segment is missing but was in use");
    }
    if (end.end().equals(LogEnd.NONE) && tailSegment != 1) {
      throw new WalDamagedException(
          SegmentFormat.fileName(tailSegment - 1), 0, "the segment is missing but was in use");
    }
    if (end.full()) {
      throw new WalDamagedException(
          SegmentFormat.fileName(tailSegment), end.offset(), "there is no room left for the seal");
    }
    return end;
  }

  private void requireAllSegments(List<Long> segments) {
    for (long segment : expectedSegments) {
      if (!segments.contains(segment)) {
        throw new WalDamagedException(
            SegmentFormat.fileName(segment), 0, "the segment is missing but was in use");
      }
    }
    for (long segment : index.liveSegments()) {
      boolean unexpected = segment < tailSegment && !expectedSegments.contains(segment);
      // A segment's first batch lists the expected segments, so the set is empty if the log has no
      // batch yet.
      if (unexpected && !expectedSegments.isEmpty() && index.liveCount(segment) > 0) {
        throw new WalDamagedException(
            SegmentFormat.fileName(segment), 0, "the segment was dropped, but events live in it");
      }
    }
  }

  private void cleanUp(List<String> files, List<Long> segments, SegmentVerifier.Tail end)
      throws IOException {
    if (end.torn()) {
      if (!inspecting) {
        LOG.warn(
            "Write-ahead log [{}]: the last batch, file [{}] offset {}, was not completely written"
                + " when the process ended. It was never acknowledged, and is cut off.",
            storage.describe(),
            SegmentFormat.fileName(tailSegment),
            end.offset());
      }
      wipe(end);
    }
    for (String name : files) {
      if (SegmentFormat.isTemporary(name)) {
        storage.delete(name);
      }
    }
    for (long segment : segments) {
      boolean prepared = segment > tailSegment;
      boolean dropped = segment < tailSegment && isDropped(segment);
      if (prepared || dropped) {
        storage.delete(SegmentFormat.fileName(segment));
        index.drop(segment);
      }
    }
    storage.syncDirectory();
  }

  private boolean isDropped(long segment) {
    return !expectedSegments.isEmpty()
        && !expectedSegments.contains(segment)
        && index.liveCount(segment) == 0;
  }

  /** Zeroes the torn batch, so that its sectors cannot be mistaken for those of a later batch. */
  private void wipe(SegmentVerifier.Tail end) throws IOException {
    wipe(storage, tailSegment, end.offset(), end.dirtyEnd());
  }

  static void wipe(Storage storage, long segment, int from, int to) throws IOException {
    try (StorageFile file = storage.open(SegmentFormat.fileName(segment))) {
      writeZeros(file, from, to);
      file.flush();
    }
  }

  public static void writeZeros(StorageFile file, int from, int to) throws IOException {
    byte[] zeros = new byte[Math.min(64 << 10, to - from)];
    for (int offset = from; offset < to; offset += zeros.length) {
      file.write(offset, zeros, 0, Math.min(zeros.length, to - offset));
    }
  }
}
