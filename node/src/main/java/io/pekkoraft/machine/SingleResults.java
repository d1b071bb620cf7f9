package io.pekkoraft.machine;

import org.jspecify.annotations.Nullable;

/** The hashes of the results of consecutive entries, in a ring whose size follows the need. */
final class SingleResults {
  private int[] ring = new int[0];

  /** The results after this index, up to {@link #newest}, are known. */
  private long forgotten;

  private long newest;

  /** Forgets all results. The next one belongs to the entry after this index. */
  void startAfter(long index) {
    forgotten = index;
    newest = index;
  }

  /**
   * Adds the results of the next entries.
   *
   * @param keptAfter only the results up to this index may be forgotten
   */
  void add(int[] results, long keptAfter) {
    long needed = newest + results.length - Math.max(forgotten, Math.min(keptAfter, newest));
    if (needed > ring.length || needed < ring.length / 4) {
      resize(Math.toIntExact(needed + needed / 4));
    }
    for (int result : results) {
      newest++;
      ring[(int) (newest % ring.length)] = result;
    }
    forgotten = Math.max(forgotten, newest - ring.length);
  }

  private void resize(int length) {
    int[] resized = new int[length];
    forgotten = Math.max(forgotten, newest - length);
    for (long index = forgotten + 1; index <= newest; index++) {
      resized[(int) (index % length)] = ring[(int) (index % ring.length)];
    }
    ring = resized;
  }

  /** Returns the hash of the result at this index, or null if it is unknown. */
  @Nullable Integer at(long index) {
    return index > forgotten && index <= newest ? known(index) : null;
  }

  /** Like {@link #at}, for an index whose result is known. */
  int known(long index) {
    return ring[(int) (index % ring.length)];
  }
}
