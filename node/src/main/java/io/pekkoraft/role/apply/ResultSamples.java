package io.pekkoraft.role.apply;

import io.pekkoraft.machine.ResultHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The running hashes that a leader sends in a heartbeat: always its newest, and some earlier ones
 * if the follower has named an index. They lie 1, 2, 4 and so on entries before that index, so a
 * few heartbeats lead the follower to its first difference.
 *
 * @param asked the index that the follower has named, or 0
 * @param hashes the hashes by index; not empty
 */
public record ResultSamples(
    int revision, long origin, long asked, NavigableMap<Long, Integer> hashes) {

  /**
   * The value of a heartbeat's {@code resultsThrough}. It lies beyond every log, so that a member
   * which has just gone back to a release with another kind of hashes compares nothing.
   */
  public static final long THROUGH = 1L << 60;

  /** The hash in the reply of a contradicted member that has none. See {@link #isHash}. */
  static final int NONE_BUT_CONTRADICTED = -1;

  /** The hash in the reply of a member that asks for samples, if it also names an index. */
  public static final int NONE = ResultHistory.UNKNOWN;

  private static final int HEAD = 5;

  public static boolean isHash(int value) {
    return value != NONE && value != NONE_BUT_CONTRADICTED;
  }

  /** Returns the samples as the numbers of a heartbeat, or none if no hash is known. */
  public static List<Integer> of(ResultHistory history, long asked) {
    List<Integer> numbers = new ArrayList<>();
    synchronized (history) { // the origin and the hashes must belong together
      numbers.add(history.revision());
      add(numbers, history.origin());
      add(numbers, asked);
      long last = history.newest();
      addSample(numbers, history, last);
      for (long back = 1; back > 0 && back / 2 < asked; back *= 2) {
        long index = history.knownFrom(asked - back);
        if (index < last) {
          addSample(numbers, history, index);
          last = index;
        }
      }
    }
    return numbers.size() == HEAD ? List.of() : numbers;
  }

  private static void addSample(List<Integer> numbers, ResultHistory history, long index) {
    int hash = history.hashAt(index);
    if (hash != ResultHistory.UNKNOWN) {
      add(numbers, index);
      numbers.add(hash);
    }
  }

  private static void add(List<Integer> numbers, long value) {
    numbers.add((int) (value >>> 32));
    numbers.add((int) value);
  }

  /** Reads the result of {@link #of}. Returns null if it has no sample. */
  static @Nullable ResultSamples read(List<Integer> numbers) {
    NavigableMap<Long, Integer> hashes = new TreeMap<>();
    for (int at = HEAD; at + 2 < numbers.size(); at += 3) {
      hashes.put(longAt(numbers, at), numbers.get(at + 2));
    }
    return hashes.isEmpty()
        ? null
        : new ResultSamples(numbers.get(0), longAt(numbers, 1), longAt(numbers, 3), hashes);
  }

  private static long longAt(List<Integer> numbers, int at) {
    return (long) numbers.get(at) << 32 | Integer.toUnsignedLong(numbers.get(at + 1));
  }

  long newest() {
    return hashes.lastKey();
  }
}
