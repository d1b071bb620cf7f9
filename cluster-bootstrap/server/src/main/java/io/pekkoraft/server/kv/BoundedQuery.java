package io.pekkoraft.server.kv;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * A query with a limit on the size of its answer. If the answer is larger, the state machine only
 * reports the size, so that the caller can reserve memory before anything is copied. The local
 * member answers the query, so this encoding never leaves the process.
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record BoundedQuery(byte[] query, int maxBytes) {
  private static final byte MAGIC = 'B';
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  /** Returns whether the bytes are a bounded query or a size report. */
  static boolean owns(byte[] bytes) {
    return bytes.length >= HEADER_BYTES && bytes[0] == MAGIC;
  }

  static BoundedQuery fromBytes(byte[] bytes) {
    return new BoundedQuery(
        Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length), ByteBuffer.wrap(bytes).getInt(1));
  }

  public byte[] toBytes() {
    return ByteBuffer.allocate(HEADER_BYTES + query.length)
        .put(MAGIC)
        .putInt(maxBytes)
        .put(query)
        .array();
  }

  /** Returns the encoded answer if it is within the limit, and otherwise a size report. */
  byte[] answer(long bytes, Supplier<byte[]> encoded) {
    return bytes <= maxBytes
        ? encoded.get()
        : ByteBuffer.allocate(HEADER_BYTES).put(MAGIC).putInt(Math.toIntExact(bytes)).array();
  }

  /** Returns the size in a size report; empty if the bytes are the answer itself. */
  public static OptionalInt reportedBytes(byte[] answer) {
    return owns(answer) ? OptionalInt.of(ByteBuffer.wrap(answer).getInt(1)) : OptionalInt.empty();
  }
}
