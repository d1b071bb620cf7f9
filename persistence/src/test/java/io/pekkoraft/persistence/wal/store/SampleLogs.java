package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.ByteFields;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The files of small logs, both intact and defective. */
public final class SampleLogs {
  public static final String SEGMENT = SegmentFormat.fileName(1);

  private SampleLogs() {}

  /**
   * Returns a log with two persistence ids, one deletion, a mark (the empty batch that an idle log
   * writes), and a large last event.
   */
  public static Map<String, byte[]> intact() {
    LogFixture log = new LogFixture(new MemoryStorage());
    log.write("a", 1, "one");
    log.write("b", 1, "other");
    log.deleteTo("a", 1);
    log.fireTimers();
    log.fireTimers();
    log.write("a", 2, "p".repeat(3000));
    return new HashMap<>(log.storage.durable());
  }

  /** Writes {@link #intact} into a directory. */
  public static void writeTo(Path directory) throws IOException {
    for (Map.Entry<String, byte[]> file : intact().entrySet()) {
      Files.write(directory.resolve(file.getKey()), file.getValue());
    }
  }

  /** Returns a log whose last batch lacks a sector in the middle. */
  public static Map<String, byte[]> torn() {
    return changed((bytes, end) -> Arrays.fill(bytes, end - 1536, end - 1024, (byte) 0));
  }

  /** Returns a log with a flipped bit in an acknowledged event. */
  public static Map<String, byte[]> damaged() {
    return changed((bytes, end) -> bytes[SegmentFormat.HEADER_BYTES + 1024 + 90] ^= 1);
  }

  /**
   * Returns the damaged log after a store has opened it and has recorded which ids may have lost
   * events.
   */
  public static Map<String, byte[]> salvaged() {
    LogFixture log = LogFixture.reopened(damaged());
    log.run();
    return new HashMap<>(log.storage.durable());
  }

  /** Returns a log with a batch in a newer format. */
  public static Map<String, byte[]> newer() {
    return changed((bytes, end) -> {
      int at = SegmentFormat.HEADER_BYTES;
      bytes[at + 4] = BatchHeader.VERSION + 1;
      ByteFields.putInt(bytes, at + 72, ByteFields.crc32c(bytes, at, 72));
    });
  }

  private interface Change {
    void apply(byte[] segment, int end);
  }

  private static Map<String, byte[]> changed(Change change) {
    Map<String, byte[]> files = intact();
    byte[] bytes = Objects.requireNonNull(files.get(SEGMENT)).clone();
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    change.apply(bytes, end);
    files.put(SEGMENT, bytes);
    return files;
  }
}
