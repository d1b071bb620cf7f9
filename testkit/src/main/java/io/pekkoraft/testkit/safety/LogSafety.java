package io.pekkoraft.testkit.safety;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks changes to logs (invariants I2, I3 and I15). An entry's <em>chain hash</em> covers that
 * entry and all earlier ones. So two logs with the same chain hash at an index are equal up to that
 * index.
 */
public final class LogSafety<M> {
  private final Violations<M> violations;
  private final Map<LogPosition, Long> hashes = new HashMap<>();

  public LogSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** Checks that a leader still has an entry that it had earlier in its term. */
  public void leaderChanged(M leader, LogView now, long index, long chainHash) {
    Long hash = now.hash(index);
    if (hash == null || hash != chainHash) {
      violations.report(leader, "I2 a leader only appends", "no longer has its entry " + index);
    }
  }

  /**
   * Checks that all entries with the same index and term have the same chain hash.
   *
   * @param where describes the log, disk or message that has the entry, for the report
   */
  public void entrySeen(M member, LogPosition position, long chainHash, Supplier<String> where) {
    Long known = hashes.putIfAbsent(position, chainHash);
    if (known != null && known != chainHash) {
      violations.report(
          member, "I3 log matching", "has another entry at " + position + " in " + where.get());
    }
  }

  /** Checks that a member still has a committed entry after its log has changed. */
  public void keepsCommitted(M member, LogView now, long index, long chainHash) {
    if (!now.has(index, chainHash)) {
      violations.report(
          member, "I15 nothing committed is truncated", "has lost the committed entry " + index);
    }
  }

  /**
   * Checks that a member truncates its log only if an entry from the leader conflicts with its own.
   *
   * @param first the first entry that was removed
   * @param replacement the entry that the leader sent for that index, or null
   */
  public void truncated(M member, LogPosition first, @Nullable LogEntry replacement) {
    boolean conflict =
        replacement != null
            && replacement.index() == first.index()
            && replacement.term() != first.term();
    if (!conflict) {
      violations.report(
          member,
          "I15 only a conflict of terms truncates",
          "removes " + first + " for " + (replacement == null ? "nothing" : replacement));
    }
  }
}
