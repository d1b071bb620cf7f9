package io.pekkoraft.structures;

import org.apache.pekko.annotation.InternalApi;

/** Estimates the heap that keys and values take, without the headers of their objects. */
@InternalApi
public final class HeapSize {
  /** An array above this size counts as large. It is a quarter of the smallest G1 heap region. */
  private static final int LARGE_BYTES = 256 << 10;

  private static final int ARRAY_HEADER_BYTES = 16;

  private HeapSize() {}

  /**
   * Returns the heap that a byte array takes. The size of a large array is rounded up to a power of
   * two, because the garbage collector cannot use the rest of the array's heap region. For example,
   * an array of 1 MiB counts as 2 MiB, because its header makes it slightly larger than 1 MiB.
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
