package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.ByteFields;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.SectorStamps;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * Recomputes all checksums of mutated files, so that the mutations reach the parser. This simulates
 * crafted input or a bug in the writer.
 */
final class ChecksumRepair {
  private static final int SECTOR = BatchHeader.SECTOR;

  private ChecksumRepair() {}

  static Map<String, byte[]> reseal(Map<String, byte[]> files) {
    Map<String, byte[]> sealed = new HashMap<>();
    files.forEach((name, bytes) -> sealed.put(name, reseal(name, bytes.clone())));
    return sealed;
  }

  private static byte[] reseal(String name, byte[] bytes) {
    if (name.equals(SegmentFormat.STORE_FILE)) {
      put(bytes, 32, 0);
      return bytes;
    }
    put(bytes, 60, 0);
    boolean recycled = bytes.length >= SECTOR && SegmentFormat.isRecycled(bytes);
    if (recycled) {
      put(bytes, SectorStamps.firstBatch(bytes.length) - 4, SegmentFormat.HEADER_BYTES);
    }
    for (int at = SECTOR; at + SECTOR <= bytes.length; at += SECTOR) {
      if (ByteFields.getInt(bytes, at) == BatchHeader.MAGIC) {
        batch(bytes, at, recycled);
      }
    }
    return bytes;
  }

  private static void batch(byte[] bytes, int at, boolean recycled) {
    int length = ByteFields.getInt(bytes, at + 32);
    int body = at + BatchHeader.BYTES;
    if (length >= 0 && length <= bytes.length - body) {
      records(bytes, body, body + length);
      CRC32 crc = new CRC32();
      crc.update(bytes, body, length);
      int checksum = recycled ? (int) crc.getValue() : ByteFields.crc32c(bytes, body, length);
      ByteFields.putInt(bytes, at + 44, checksum);
    }
    Arrays.fill(bytes, at + 76, at + 79, (byte) 0);
    bytes[at + 79] = BatchHeader.HEADER_END;
    ByteFields.putInt(bytes, at + 72, ByteFields.crc32c(bytes, at, 72));
  }

  private static void records(byte[] bytes, int from, int to) {
    int at = from;
    while (to - at >= RecordFormat.HEADER_BYTES + 4) {
      int length = RecordFormat.length(bytes, at);
      if (length < RecordFormat.HEADER_BYTES + 4 || length > to - at) {
        return;
      }
      put(bytes, at + length - 4, at);
      at += length;
    }
  }

  private static void put(byte[] bytes, int at, int from) {
    if (at >= from && at + 4 <= bytes.length) {
      ByteFields.putInt(bytes, at, ByteFields.crc32c(bytes, from, at - from));
    }
  }
}
