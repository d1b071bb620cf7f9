package io.pekkoraft.journal.store;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Buffers puts and deletions in the heap, so that one native call passes many of them to RocksDB.
 * Only the last write of a key is kept.
 */
@SuppressWarnings("ArrayAsKeyOfSetOrMap") // the map compares the contents of its keys
final class PendingWrites {
  private static final int FULL_BYTES = 128 << 10;

  // The layout of RocksDB's WriteBatch. It is stable, because RocksDB's log files use it.
  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
  private static final int MAX_RECORD_OVERHEAD = 1 + 5 + 5;
  private static final byte DELETION = 0;
  private static final byte VALUE = 1;

  /** The last write of a key; its value is null if the key was deleted. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Write(byte @Nullable [] value) {}

  private final Map<byte[], Write> writes = new TreeMap<>(Arrays::compareUnsigned);

  /** An upper bound for the size of the buffered writes in a WriteBatch. */
  private int bytes;

  void add(byte[] key, byte @Nullable [] value) {
    writes.put(key, new Write(value));
    bytes += MAX_RECORD_OVERHEAD + key.length + (value == null ? 0 : value.length);
  }

  @Nullable Write find(byte[] key) {
    return writes.get(key);
  }

  boolean isEmpty() {
    return writes.isEmpty();
  }

  /** An upper bound for the room that these writes take in a memtable. */
  long memtableBytes() {
    return bytes + 40L * writes.size();
  }

  boolean isFull() {
    return bytes >= FULL_BYTES;
  }

  void clear() {
    writes.clear();
    bytes = 0;
  }

  /** Returns the serialized form of a WriteBatch with these writes. */
  byte[] toBatch() {
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + bytes).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(0).putInt(writes.size());
    writes.forEach((key, write) -> {
      byte[] value = write.value();
      out.put(value == null ? DELETION : VALUE);
      putWithLength(out, key);
      if (value != null) {
        putWithLength(out, value);
      }
    });
    return Arrays.copyOf(out.array(), out.position());
  }

  private static void putWithLength(ByteBuffer out, byte[] field) {
    int rest = field.length;
    for (; rest >= 0x80; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    out.put((byte) rest).put(field);
  }
}
