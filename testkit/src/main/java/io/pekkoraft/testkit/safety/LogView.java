package io.pekkoraft.testkit.safety;

import io.pekkoraft.state.RaftLog;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A view of a log for the safety checks. The view is built from a member's memory, from its disk or
 * from messages, and may lack some entries.
 */
public interface LogView {
  /** A log of which nothing is known. */
  LogView UNKNOWN = of(Map.of());

  /** Whether the log has an entry at this index, or a snapshot that includes it. */
  boolean holds(long index);

  /**
   * The chain hash at an index, which covers the log up to that entry. It is null if there is no
   * such entry, or if the entry was compacted.
   */
  @Nullable Long hash(long index);

  /** Whether the log has this entry, or a snapshot that includes its index. */
  default boolean has(long index, long chainHash) {
    return holds(index) && !differs(index, chainHash);
  }

  /** Whether the log is known to have an entry with a different chain hash at this index. */
  default boolean differs(long index, long chainHash) {
    Long own = hash(index);
    return own != null && own != chainHash;
  }

  /** A log in a member's memory. */
  static LogView of(RaftLog log) {
    return new LogView() {
      @Override
      public boolean holds(long index) {
        return index <= log.lastIndex();
      }

      @Override
      public @Nullable Long hash(long index) {
        return log.reaches(index) ? (Long) log.hashAt(index) : null;
      }
    };
  }

  /**
   * Returns a view that has only the given entries. The map holds the chain hash of each entry, by
   * index.
   */
  static LogView of(Map<Long, Long> hashesByIndex) {
    return new LogView() {
      @Override
      public boolean holds(long index) {
        return hashesByIndex.containsKey(index);
      }

      @Override
      public @Nullable Long hash(long index) {
        return hashesByIndex.get(index);
      }
    };
  }
}
