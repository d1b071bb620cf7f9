package io.pekkoraft.layout;

import java.util.zip.CRC32C;

/**
 * A byte sequence whose long parts remain in their original arrays, so that they are copied only
 * once, to their destination. Those arrays must not be changed afterwards.
 */
public final class Pieces {
  private static final byte[][] NONE = {};
  private static final int[] NOWHERE = {};

  private final byte[] buffer;
  private final int bufferLength;
  private final byte[][] referenced;
  private final int[] offsets;
  private final int[] lengths;

  /** For each referenced array, the offset in the buffer at which it is inserted. */
  private final int[] places;

  private final int count;
  private final int length;

  /**
   * @param buffer holds the short parts in its first {@code bufferLength} bytes
   * @param referenced holds the long parts in its first {@code count} arrays
   */
  Pieces(
      byte[] buffer,
      int bufferLength,
      byte[][] referenced,
      int[] offsets,
      int[] lengths,
      int[] places,
      int count) {
    this.buffer = buffer;
    this.bufferLength = bufferLength;
    this.referenced = referenced;
    this.offsets = offsets;
    this.lengths = lengths;
    this.places = places;
    this.count = count;
    long sum = bufferLength;
    for (int i = 0; i < count; i++) {
      sum += lengths[i];
    }
    this.length = Math.toIntExact(sum);
  }

  /** Wraps an array without copying it. */
  public static Pieces of(byte[] bytes) {
    return of(bytes, bytes.length);
  }

  static Pieces of(byte[] bytes, int length) {
    return new Pieces(bytes, length, NONE, NOWHERE, NOWHERE, NOWHERE, 0);
  }

  /** Consumes a range of an array. */
  public interface Sink {
    void take(byte[] bytes, int offset, int length);
  }

  public int length() {
    return length;
  }

  /** Passes all pieces to the sink, in order. */
  public void forEach(Sink sink) {
    forEach(0, sink);
  }

  /**
   * @param from the number of leading bytes to skip, all of which must lie before the first
   *     referenced array
   */
  private void forEach(int from, Sink sink) {
    int at = from;
    for (int i = 0; i < count; i++) {
      sink.take(buffer, at, places[i] - at);
      sink.take(referenced[i], offsets[i], lengths[i]);
      at = places[i];
    }
    sink.take(buffer, at, bufferLength - at);
  }

  /** Copies the bytes to offset {@code at} of the target, and returns the end offset. */
  public int copyTo(byte[] target, int at) {
    int from = 0;
    int to = at;
    for (int i = 0; i < count; i++) {
      to = copy(buffer, from, places[i], target, to);
      to = copy(referenced[i], offsets[i], offsets[i] + lengths[i], target, to);
      from = places[i];
    }
    return copy(buffer, from, bufferLength, target, to);
  }

  private static int copy(byte[] source, int from, int end, byte[] target, int to) {
    System.arraycopy(source, from, target, to, end - from);
    return to + end - from;
  }

  /** Returns the backing array if it holds exactly this sequence, and otherwise a copy. */
  public byte[] toArray() {
    if (buffer.length == length && count == 0) {
      return buffer;
    }
    byte[] bytes = new byte[length];
    copyTo(bytes, 0);
    return bytes;
  }

  /** Returns the CRC-32C of the bytes that start at offset {@code from}. */
  int checksum(int from) {
    CRC32C crc = new CRC32C();
    forEach(from, crc::update);
    return (int) crc.getValue();
  }
}
