package io.pekkoraft.journal.protocol;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The {@link Topic}s that the latest commands of a partition have written. It is kept in the heap,
 * and no result depends on it. It is not thread-safe.
 */
public final class RecentWrites {
  private static final int CAPACITY = 8192;

  /** The events of one write mostly repeat the same few names. */
  private static final int COMPARED = 8;

  /** The command at a log index has written under a {@link Topic#name} in a slice. */
  public record Write(long index, long name, int slice) {
    public void write(FieldOutput out) {
      out.putLong(index).putLong(name).putVarint(slice);
    }

    public static Write read(FieldInput in) {
      return new Write(in.getLong(), in.getLong(), in.getVarint());
    }
  }

  /** A ring of pairs of an index and a key, which has a name and a slice. */
  private long[] ring = {};

  private long count;
  private long completeFrom;

  /** Returns the index from which no write is missing, or 0 before the first {@link #restart}. */
  public long completeFrom() {
    return completeFrom;
  }

  /** Forgets all writes. Those from the given index on will be added, unless it is 0. */
  public void restart(long index) {
    count = 0;
    completeFrom = index;
  }

  /** The indexes must not go down. */
  public void add(long index, long name, int slice) {
    long key = name * Stamps.SLICES + slice;
    for (long i = count - 1; i >= Math.max(0, count - COMPARED) && ring[place(i)] == index; i--) {
      if (ring[place(i) + 1] == key) {
        return;
      }
    }
    if (ring.length == 0) {
      ring = new long[2 * CAPACITY];
    }
    int place = place(count);
    if (count++ >= CAPACITY) {
      completeFrom = ring[place] + 1;
    }
    ring[place] = index;
    ring[place + 1] = key;
  }

  /** Returns the remembered writes after an index, the oldest first. */
  public List<Write> after(long index) {
    List<Write> writes = new ArrayList<>();
    for (long i = count - 1; i >= Math.max(0, count - CAPACITY) && ring[place(i)] > index; i--) {
      long key = ring[place(i) + 1];
      writes.add(new Write(ring[place(i)], key / Stamps.SLICES, (int) (key % Stamps.SLICES)));
    }
    Collections.reverse(writes);
    return writes;
  }

  private static int place(long number) {
    return 2 * (int) (number % CAPACITY);
  }
}
