package io.pekkoraft.journal.protocol;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Records which {@link Topic}s a partition's latest commands have written to, so that live queries
 * can be woken up. The record is kept only in memory, and no command's result depends on it. Not
 * thread-safe.
 */
public final class RecentWrites {
  private static final int CAPACITY = 8192;

  /**
   * How many of the newest entries {@link #add} checks for a duplicate. A small number is enough,
   * because the events of one write mostly share a few topics.
   */
  private static final int COMPARED = 8;

  /**
   * One write: the command at the log index {@code index} wrote to the topic {@code name} in the
   * given slice.
   */
  public record Write(long index, long name, int slice) {
    public void write(FieldOutput out) {
      out.putLong(index).putLong(name).putVarint(slice);
    }

    public static Write read(FieldInput in) {
      return new Write(in.getLong(), in.getLong(), in.getVarint());
    }
  }

  /** A ring buffer of (log index, key) pairs. A key combines a topic name and a slice. */
  private long[] ring = {};

  private long count;
  private long completeFrom;

  /**
   * Returns the log index from which all writes are recorded, or 0 before the first {@link
   * #restart}.
   */
  public long completeFrom() {
    return completeFrom;
  }

  /**
   * Forgets all writes. The caller must then add every write from {@code index} on. An index of 0
   * means that recording has not begun.
   */
  public void restart(long index) {
    count = 0;
    completeFrom = index;
  }

  /** Adds a write. Indexes must not decrease from one call to the next. */
  public void add(long index, long name, int slice) {
    long key = name * Stamps.SLICES + slice;
    for (long i = count - 1; i >= Math.max(0, count - COMPARED) && ring[slot(i)] == index; i--) {
      if (ring[slot(i) + 1] == key) {
        return;
      }
    }
    if (ring.length == 0) {
      ring = new long[2 * CAPACITY];
    }
    int slot = slot(count);
    if (count++ >= CAPACITY) {
      completeFrom = ring[slot] + 1;
    }
    ring[slot] = index;
    ring[slot + 1] = key;
  }

  /** Returns the remembered writes after an index, the oldest first. */
  public List<Write> after(long index) {
    List<Write> writes = new ArrayList<>();
    for (long i = count - 1; i >= Math.max(0, count - CAPACITY) && ring[slot(i)] > index; i--) {
      long key = ring[slot(i) + 1];
      writes.add(new Write(ring[slot(i)], key / Stamps.SLICES, (int) (key % Stamps.SLICES)));
    }
    Collections.reverse(writes);
    return writes;
  }

  private static int slot(long number) {
    return 2 * (int) (number % CAPACITY);
  }
}
