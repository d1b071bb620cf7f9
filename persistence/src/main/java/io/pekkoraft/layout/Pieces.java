package io.pekkoraft.layout;

import java.util.zip.CRC32C;

/**
 * A byte sequence whose long parts remain in their original arrays, so that they are copied only
 * once, to their destination. Those arrays must not be changed afterwards.
 */
public final class Pieces {
  private static final byte[][] NONE = {};
  private static final int[] NOWHERE = {};

  private final byte[] own;
  private final int ownLength;
  private final byte[][] others;
  private final int[] offsets;
  private final int[] lengths;

  /** For each of the others, how many of the own bytes stand before it. */
  private final int[] places;

  private final int count;
  private final int length;

  /**
   * @param own of which the first {@code ownLength} count
   * @param others of which the first {@code count} do, each from an offset on
   */
  Pieces(
      byte[] own,
      int ownLength,
      byte[][] others,
      int[] offsets,
      int[] lengths,
      int[] places,
      int count) {
    this.own = own;
    this.ownLength = ownLength;
    this.others = others;
    this.offsets = offsets;
    this.lengths = lengths;
    this.places = places;
    this.count = count;
    long sum = ownLength;
    for (int i = 0; i < count; i++) {
      sum += lengths[i];
    }
    this.length = Math.toIntExact(sum);
  }

  /** All of them in one array. */
  public static Pieces of(byte[] bytes) {
    return of(bytes, bytes.length);
  }

  static Pieces of(byte[] bytes, int length) {
    return new Pieces(bytes, length, NONE, NOWHERE, NOWHERE, NOWHERE, 0);
  }

  /** Takes some bytes of an array. */
  public interface Sink {
    void take(byte[] bytes, int offset, int length);
  }

  public int length() {
    return length;
  }

  /** Hands over all pieces in their order. */
  public void forEach(Sink sink) {
    forEach(0, sink);
  }

  /**
   * @param from how many bytes to leave out; no other piece may stand among them
   */
  private void forEach(int from, Sink sink) {
    int at = from;
    for (int i = 0; i < count; i++) {
      sink.take(own, at, places[i] - at);
      sink.take(others[i], offsets[i], lengths[i]);
      at = places[i];
    }
    sink.take(own, at, ownLength - at);
  }

  /** Copies them to {@code at}, and returns where they end. */
  public int copyTo(byte[] target, int at) {
    int from = 0;
    int to = at;
    for (int i = 0; i < count; i++) {
      to = copy(own, from, places[i], target, to);
      to = copy(others[i], offsets[i], offsets[i] + lengths[i], target, to);
      from = places[i];
    }
    return copy(own, from, ownLength, target, to);
  }

  private static int copy(byte[] source, int from, int end, byte[] target, int to) {
    System.arraycopy(source, from, target, to, end - from);
    return to + end - from;
  }

  /** Shared if they stand in one array of their length, otherwise a copy. */
  public byte[] toArray() {
    if (own.length == length && count == 0) {
      return own;
    }
    byte[] bytes = new byte[length];
    copyTo(bytes, 0);
    return bytes;
  }

  /** The CRC-32C of all but the first bytes. */
  int checksum(int from) {
    CRC32C crc = new CRC32C();
    forEach(from, crc::update);
    return (int) crc.getValue();
  }
}
