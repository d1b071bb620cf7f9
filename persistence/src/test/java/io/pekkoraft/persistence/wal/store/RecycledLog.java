package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.format.ReadBuffer;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.recovery.SegmentScanner;
import io.pekkoraft.persistence.wal.recovery.SegmentVerifier;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * A log whose newest segment is recycled: it reuses the file of a dropped segment, and is still
 * full of old batches. All data batches have the same size, so new headers are written at the
 * offsets of old ones.
 */
final class RecycledLog {
  private static final int SECTOR = BatchHeader.SECTOR;
  private static final int USES = 8;
  private static final int KEPT = 2;

  final LogFixture log = new LogFixture();
  private final IntFunction<String> texts;
  private final int perBatch;
  private int highest;

  private RecycledLog(IntFunction<String> texts, int perBatch) {
    this.texts = texts;
    this.perBatch = perBatch;
  }

  /** Creates a log with one event per batch. The function maps sequence numbers to payloads. */
  static RecycledLog of(IntFunction<String> texts) throws IOException {
    return of(texts, 1);
  }

  static RecycledLog of(IntFunction<String> texts, int perBatch) throws IOException {
    RecycledLog recycled = new RecycledLog(texts, perBatch);
    while (!recycled.isReady()) {
      recycled.write();
    }
    return recycled;
  }

  private boolean isReady() throws IOException {
    List<String> segments = segments();
    String last = segments.get(segments.size() - 1);
    return segments.size() > 1
        && SegmentFormat.number(last) >= USES
        && SegmentFormat.isRecycled(bytes(files(), last))
        && hasBatch(last);
  }

  boolean hasBatch(String name) throws IOException {
    try (StorageFile file = log.storage.open(name)) {
      return new SegmentScanner(
              file, SegmentFormat.number(name), storeTag(files()), new ReadBuffer())
          .hasBatch();
    }
  }

  /** Writes one batch, and periodically deletes all but the newest events. */
  void write() {
    LogFixture.Result written = new LogFixture.Result();
    EventRecord[] events = new EventRecord[perBatch];
    for (int i = 0; i < perBatch; i++) {
      events[i] = LogFixture.event("a", highest + 1 + i, texts.apply(highest + 1 + i));
    }
    log.store.write(Arrays.asList(events), written);
    log.run();
    if (!written.succeeded()) {
      throw new AssertionError(written.failure());
    }
    highest += perBatch;
    if (highest % (4 * perBatch) == 0) {
      log.deleteTo("a", highest - (long) KEPT * perBatch);
    }
  }

  int highest() {
    return highest;
  }

  List<String> segments() {
    return log.storage.list().stream().filter(SegmentFormat::isSegment).toList();
  }

  /** The name of the newest segment. */
  String newest() {
    List<String> segments = segments();
    return segments.get(segments.size() - 1);
  }

  Map<String, byte[]> files() {
    return log.storage.durable();
  }

  static byte[] bytes(Map<String, byte[]> files, String name) {
    return Objects.requireNonNull(files.get(name));
  }

  static long storeTag(Map<String, byte[]> files) {
    return SegmentFormat.decodeStore(bytes(files, SegmentFormat.STORE_FILE))
        .getMostSignificantBits();
  }

  /** Returns the offset at which the batches of an intact segment end. */
  static int end(Map<String, byte[]> files, String name) throws IOException {
    StorageFile file = MemoryStorage.of(files).open(name);
    SegmentScanner scanner =
        new SegmentScanner(file, SegmentFormat.number(name), storeTag(files), new ReadBuffer());
    return SegmentVerifier.verify(scanner, null, (header, bytes, from, to) -> {}).offset();
  }

  /** The files before and after the last batch was written, and that batch's position. */
  record Last(String name, Map<String, byte[]> without, Map<String, byte[]> with, int at, int end) {
    int sectors() {
      return (end - at) / SECTOR;
    }

    BatchHeader header() {
      return BatchHeader.decode(bytes(with, name), at);
    }

    byte[] sector(Map<String, byte[]> files, int i) {
      return Arrays.copyOfRange(bytes(files, name), at + i * SECTOR, at + (i + 1) * SECTOR);
    }

    /**
     * Returns the files after a torn write: sector i of the batch is on disk only if bit i of
     * {@code kept} is set.
     */
    Map<String, byte[]> withSectors(long kept) {
      Map<String, byte[]> files = new HashMap<>(without);
      byte[] segment = bytes(without, name).clone();
      for (int i = 0; i < sectors(); i++) {
        if ((kept >> i & 1) != 0) {
          System.arraycopy(sector(with, i), 0, segment, at + i * SECTOR, SECTOR);
        }
      }
      files.put(name, segment);
      return files;
    }

    /** Returns the files with one sector of the batch replaced. */
    Map<String, byte[]> withSector(int i, byte[] content) {
      Map<String, byte[]> files = new HashMap<>(with);
      byte[] segment = bytes(with, name).clone();
      System.arraycopy(content, 0, segment, at + i * SECTOR, SECTOR);
      files.put(name, segment);
      return files;
    }
  }

  /** Writes one more batch. */
  Last writeLast() throws IOException {
    Map<String, byte[]> without = files();
    String name = newest();
    int at = end(without, name);
    write();
    Map<String, byte[]> with = files();
    return new Last(
        name, without, with, at, BatchHeader.decode(bytes(with, name), at).length() + at);
  }
}
