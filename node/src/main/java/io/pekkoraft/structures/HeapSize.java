package io.pekkoraft.structures;

import org.apache.pekko.annotation.InternalApi;

/** Estimates the heap that keys and values take, without the headers of their objects. */
@InternalApi
public final class HeapSize {
  /** A quarter of the smallest region of G1. */
  private static final int LARGE_BYTES = 256 << 10;

  private static final int ARRAY_HEADER_BYTES = 16;

  private HeapSize() {}

  /**
   * Large arrays are rounded up to a power of two, because the collector cannot use the rest of
   * their regions. A value of 1 MiB takes 2 MiB of a small heap.
   */
  public static long ofBytes(long length) {
    return length <= LARGE_BYTES ? length : 2 * Long.highestOneBit(length + ARRAY_HEADER_BYTES - 1);
  }

  /** A string takes two bytes per character if any character is outside Latin-1. */
  public static long ofText(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xFF) {
        return 2L * text.length();
      }
    }
    return text.length();
  }
}
