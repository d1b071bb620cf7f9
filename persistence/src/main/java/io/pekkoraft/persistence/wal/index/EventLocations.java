package io.pekkoraft.persistence.wal.index;

import java.util.Arrays;

/**
 * The locations of one persistence id's live (not deleted) events, sorted by sequence number. Not
 * thread-safe.
 */
public final class EventLocations {
  /** Notified when an event is deleted or moved out of a segment. */
  interface Released {
    void released(long segment, int length);
  }

  private long highest;
  private long deletedTo;

  // The locations are kept in parallel arrays, because one object per event would dominate the
  // index's memory use.
  private long[] sequenceNrs = new long[4];
  private long[] segments = new long[4];
  private int[] offsets = new int[4];
  private int[] lengths = new int[4];
  private int first;
  private int end;

  public long highest() {
    return highest;
  }

  public long deletedTo() {
    return deletedTo;
  }

  public int size() {
    return end - first;
  }

  /** Notes that sequence numbers up to {@code sequenceNr} are taken. */
  void raiseHighest(long sequenceNr) {
    highest = Math.max(highest, sequenceNr);
  }

  /** Adds an event, or updates its location. Appending is the fast path. */
  void put(long sequenceNr, long segment, int offset, int length, Released replaced) {
    raiseHighest(sequenceNr);
    if (end == sequenceNrs.length) {
      makeRoom();
    }
    int at = end;
    if (size() > 0 && sequenceNrs[end - 1] >= sequenceNr) {
      int found = Arrays.binarySearch(sequenceNrs, first, end, sequenceNr);
      if (found >= 0) {
        replaced.released(segments[found], lengths[found]);
        set(found, sequenceNr, segment, offset, length);
        return;
      }
      at = -found - 1;
      shiftRight(at);
    }
    set(at, sequenceNr, segment, offset, length);
    end++;
  }

  /** Removes the events up to {@code sequenceNr}. The highest sequence number is retained. */
  void deleteTo(long sequenceNr, Released deleted) {
    deletedTo = Math.max(deletedTo, Math.min(sequenceNr, highest));
    while (first < end && sequenceNrs[first] <= deletedTo) {
      deleted.released(segments[first], lengths[first]);
      first++;
    }
    if (first == end) {
      first = 0;
      end = 0;
    }
  }

  /**
   * Returns the index of the first event at or after {@code sequenceNr}. The result can be passed
   * to {@link #at}.
   */
  int indexOf(long sequenceNr) {
    int found = Arrays.binarySearch(sequenceNrs, first, end, sequenceNr);
    return (found >= 0 ? found : -found - 1) - first;
  }

  RecordLocation at(int index) {
    return get(first + index);
  }

  private RecordLocation get(int i) {
    return new RecordLocation(sequenceNrs[i], segments[i], offsets[i], lengths[i]);
  }

  private void set(int i, long sequenceNr, long segment, int offset, int length) {
    sequenceNrs[i] = sequenceNr;
    segments[i] = segment;
    offsets[i] = offset;
    lengths[i] = length;
  }

  private void makeRoom() {
    int size = size();
    int capacity = first > sequenceNrs.length / 2 ? sequenceNrs.length : sequenceNrs.length * 2;
    sequenceNrs = moved(sequenceNrs, size, capacity);
    segments = moved(segments, size, capacity);
    offsets = moved(offsets, size, capacity);
    lengths = moved(lengths, size, capacity);
    first = 0;
    end = size;
  }

  private long[] moved(long[] array, int size, int capacity) {
    long[] target = new long[capacity];
    System.arraycopy(array, first, target, 0, size);
    return target;
  }

  private int[] moved(int[] array, int size, int capacity) {
    int[] target = new int[capacity];
    System.arraycopy(array, first, target, 0, size);
    return target;
  }

  private void shiftRight(int from) {
    int count = end - from;
    System.arraycopy(sequenceNrs, from, sequenceNrs, from + 1, count);
    System.arraycopy(segments, from, segments, from + 1, count);
    System.arraycopy(offsets, from, offsets, from + 1, count);
    System.arraycopy(lengths, from, lengths, from + 1, count);
  }
}
