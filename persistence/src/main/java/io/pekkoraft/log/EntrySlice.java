package io.pekkoraft.log;

import io.pekkoraft.annotation.StableApi;
import java.util.List;

/**
 * A sequence of consecutive log entries, together with the entry before them. The indexes follow
 * {@code previous} without gaps, and the terms never decrease.
 *
 * @param previous the position of the entry before the sequence, or {@link LogPosition#ZERO} at the
 *     start of the log
 * @param previousHash the {@linkplain LogEntry#hash chain hash} of that entry
 * @param entries the entries, possibly none. The list is shared, not copied
 */
@StableApi
public record EntrySlice(LogPosition previous, long previousHash, List<LogEntry> entries) {

  /**
   * Validates the sequence.
   *
   * @throws IllegalArgumentException if an entry does not follow the previous one
   */
  public EntrySlice {
    long index = previous.index();
    long term = previous.term();
    for (int i = 0; i < entries.size(); i++) {
      LogEntry entry = entries.get(i);
      if (entry.index() != index + 1 || entry.term() < term) {
        throw new IllegalArgumentException(
            "entry " + entry + " cannot follow " + index + "@" + term);
      }
      index = entry.index();
      term = entry.term();
    }
  }

  /** Returns the index of the last entry, or that of {@code previous} if there are no entries. */
  public long lastIndex() {
    return previous.index() + entries.size();
  }

  /** Returns the slice as a witness stores it, without the commands. */
  public EntrySlice forWitness() {
    return new EntrySlice(
        previous, previousHash, entries.stream().map(LogEntry::forWitness).toList());
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }
}
