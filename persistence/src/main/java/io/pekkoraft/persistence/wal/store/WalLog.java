package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.wal.format.BatchBuilder;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.SectorStamps;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.index.WalIndex;
import io.pekkoraft.persistence.wal.recovery.RecoveredWal;
import io.pekkoraft.persistence.wal.recovery.WalRecovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Appends batches to the current segment, and rolls over to the next segment. Used under the
 * writer's lock.
 *
 * <p>Besides data, the log has three kinds of batches. An <em>opening batch</em> starts each
 * segment, and a <em>seal</em> ends it. A <em>mark</em> is an empty batch which proves that the
 * batch before it was durable.
 */
final class WalLog implements AutoCloseable {
  private final Storage storage;
  private final UUID store;
  private final WalIndex index;
  private final BatchBuilder control = new BatchBuilder();

  private StorageFile file;
  private SectorStamps stamps;
  private long segment;
  private int offset;
  private long size;
  private LogEnd end;
  private boolean marked;

  /** Whether the current segment has its first batch. */
  private boolean opened;

  /**
   * The end of the range that a failed write may have touched, or 0 if there is nothing to clean
   * up.
   */
  private int unfinishedEnd;

  private final AtomicLong flushes = new AtomicLong();
  private final AtomicLong flushNanos = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  private WalLog(Storage storage, RecoveredWal recovered, StorageFile file) throws IOException {
    this.storage = storage;
    this.store = recovered.store();
    this.index = recovered.index();
    this.file = file;
    this.segment = recovered.segment();
    this.stamps = SectorStamps.of(file, segment);
    this.offset = recovered.offset();
    this.size = file.size();
    this.end = recovered.end();
    this.marked = recovered.marked();
  }

  /** Opens the log for appending, and makes all recovered data durable. */
  static WalLog open(Storage storage, RecoveredWal recovered) throws IOException {
    LogEnd end = recovered.end();
    if (end.segment() != 0 && end.segment() != recovered.segment()) {
      try (StorageFile before = storage.open(SegmentFormat.fileName(end.segment()))) {
        LastBatch.makeDurable(before, recovered.store().getMostSignificantBits(), end);
      }
    }
    StorageFile file = storage.open(SegmentFormat.fileName(recovered.segment()));
    boolean opened = false;
    try {
      WalLog log = new WalLog(storage, recovered, file);
      log.start();
      opened = true;
      return log;
    } finally {
      if (!opened) {
        file.close();
      }
    }
  }

  /**
   * Flushes the recovered data. A killed process may have left its last batch only in the page
   * cache, and that batch must be durable before it is replayed.
   */
  private void start() throws IOException {
    stamps.requireReadable();
    if (end.segment() == segment) {
      LastBatch.makeDurable(file, store.getMostSignificantBits(), end);
      opened = true;
    } else {
      open();
    }
    mark();
  }

  /**
   * Returns whether a batch of {@code length} bytes fits into the current segment, with a sector
   * left for the seal.
   */
  boolean hasRoomFor(int length) {
    return length <= room();
  }

  /** Returns the remaining capacity of the current segment in bytes. */
  long room() {
    return size - offset - BatchHeader.SECTOR;
  }

  /**
   * Returns the size that the next segment needs for its opening batch and a batch of {@code
   * length} bytes. If the two batches exceed half of the usual size, the segment is enlarged by
   * their length, so that it does not fill up immediately.
   */
  int nextSegmentSize(int length, int usual) {
    composeCatalogue(segment + 1);
    long needed = (long) SegmentFormat.HEADER_BYTES + control.length() + length;
    return 2 * needed <= usual ? usual : roundedUp(needed + usual);
  }

  private void composeCatalogue(long added) {
    control.reset();
    addCatalogue();
    control.add(RecordFormat.LIVE_SEGMENT, RecordFormat.NO_BYTES, added, 0);
  }

  private static int roundedUp(long size) {
    return Math.toIntExact(
        (size + BatchHeader.SECTOR - 1) / BatchHeader.SECTOR * BatchHeader.SECTOR);
  }

  /**
   * Returns whether a segment of {@code size} bytes can hold its opening batch, a batch of this
   * length, and the seal.
   */
  boolean wouldHold(int length, int size) {
    composeCatalogue(segment + 1);
    long needed = (long) SectorStamps.firstBatch(size) + control.length() + length;
    return needed + BatchHeader.SECTOR <= size;
  }

  /**
   * Seals the current segment and switches to the next one, which must exist. Call {@link #open}
   * afterwards.
   *
   * @return the sector checksums of the sealed segment (see {@link SectorStamps}), or null if they
   *     are unknown
   */
  byte @Nullable [] seal() throws IOException {
    StorageFile next = openNext(); // open it first, because a seal cannot be undone
    try {
      control.reset();
      append(control, BatchHeader.SEAL);
    } catch (IOException failed) {
      next.close();
      throw failed;
    }
    byte[] sealed = stamps.present();
    StorageFile before = file;
    file = next;
    before.close();
    segment++;
    size = file.size();
    stamps = SectorStamps.of(file, segment);
    stamps.requireReadable();
    stamps.startTracking();
    offset = stamps.firstBatch();
    opened = false;
    return sealed;
  }

  private StorageFile openNext() throws IOException {
    try {
      return storage.open(SegmentFormat.fileName(segment + 1));
    } catch (IOException failed) {
      throw TransientIoException.isCauseOf(failed) ? new NotWrittenException(failed) : failed;
    }
  }

  /** Writes the opening batch of the current segment, unless it is already written. */
  void open() throws IOException {
    if (opened) {
      return;
    }
    index.addSegment(segment);
    control.reset();
    addCatalogue();
    append(control, BatchHeader.OPENING);
    opened = true;
  }

  /**
   * Adds records that list the segments in use and each persistence id's sequence numbers. Every
   * opening batch repeats these facts, so that older segments can be deleted.
   */
  private void addCatalogue() {
    for (long live : index.liveSegments()) {
      control.add(RecordFormat.LIVE_SEGMENT, RecordFormat.NO_BYTES, live, 0);
    }
    index.forEachId((id, highest, deletedTo) ->
        control.add(
            RecordFormat.CATALOGUE, id.getBytes(StandardCharsets.UTF_8), highest, deletedTo));
    index.lost().forEach(control::addLost);
  }

  /** Appends a mark, unless the log already ends with one. */
  void mark() throws IOException {
    if (!marked && hasRoomFor(BatchHeader.SECTOR)) {
      control.reset();
      append(control, BatchHeader.MARK);
    }
  }

  /**
   * Writes a batch at the end of the log; when this returns it is durable.
   *
   * @throws NotWrittenException if the write failed. The log stays usable
   */
  void append(BatchBuilder batch, int kind) throws IOException {
    removeUnfinished();
    LogEnd next = batch.finish(kind, store.getMostSignificantBits(), segment, stamps, offset, end);
    int length = batch.length();
    write(batch.bytes(), length);
    long begunNanos = System.nanoTime();
    file.flush();
    flushNanos.addAndGet(System.nanoTime() - begunNanos);
    flushes.incrementAndGet();
    bytes.addAndGet(length);
    end = next;
    offset = next.offset();
    marked = kind == BatchHeader.MARK;
  }

  private void write(byte[] batch, int length) throws NotWrittenException {
    try {
      file.write(offset, batch, 0, length);
    } catch (IOException failed) {
      unfinishedEnd = offset + length;
      stamps.stopTracking();
      throw new NotWrittenException(failed);
    }
  }

  /**
   * Zeroes the remains of a failed write. Otherwise, after a power loss, they could be mistaken for
   * sectors of the next batch.
   */
  private void removeUnfinished() throws IOException {
    if (unfinishedEnd == 0) {
      return;
    }
    try {
      WalRecovery.writeZeros(file, offset, unfinishedEnd);
    } catch (IOException failed) {
      throw new NotWrittenException(failed);
    }
    file.flush();
    unfinishedEnd = 0;
  }

  boolean isMarked() {
    return marked;
  }

  /** Returns the used fraction of the current segment. */
  double usedShare() {
    return (double) offset / size;
  }

  long segment() {
    return segment;
  }

  int offset() {
    return offset;
  }

  UUID store() {
    return store;
  }

  LogEnd end() {
    return end;
  }

  long flushes() {
    return flushes.get();
  }

  long flushNanos() {
    return flushNanos.get();
  }

  long bytes() {
    return bytes.get();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
