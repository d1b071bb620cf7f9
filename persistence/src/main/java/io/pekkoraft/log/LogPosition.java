package io.pekkoraft.log;

import io.pekkoraft.annotation.StableApi;

/**
 * The term and index of an entry, or of the end of a log. Positions are compared in the same way as
 * logs in an election: first by term, and then by index (Raft 5.4.1).
 */
@StableApi
public record LogPosition(long term, long index) implements Comparable<LogPosition> {

  /** The position before the first entry. */
  public static final LogPosition ZERO = new LogPosition(0, 0);

  public LogPosition {
    if (term < 0 || index < 0) {
      throw new IllegalArgumentException(
          "a log position is never negative: term " + term + ", index " + index);
    }
  }

  @Override
  public int compareTo(LogPosition other) {
    return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
  }

  @Override
  public String toString() {
    return index + "@" + term;
  }
}
