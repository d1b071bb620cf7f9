package io.pekkoraft.testkit.safety;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How logs may change: I2, I3 and I15. Two logs with the same chain hash at an index are equal up
 * to that index, so one entry stands for all before it.
 */
public final class LogSafety<M> {
  private final Violations<M> violations;
  private final Map<LogPosition, Long> hashes = new HashMap<>();

  public LogSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** The log of a leader has changed. Earlier in its term it had this entry. */
  public void leaderChanged(M leader, LogView now, long index, long chainHash) {
    Long hash = now.hash(index);
    if (hash == null || hash != chainHash) {
      violations.report(leader, "I2 a leader only appends", "no longer has its entry " + index);
    }
  }

  /**
   * An entry is seen in a member's log, on its disk or in one of its messages.
   *
   * @param where for the report
   */
  public void entrySeen(M member, LogPosition position, long chainHash, Supplier<String> where) {
    Long known = hashes.putIfAbsent(position, chainHash);
    if (known != null && known != chainHash) {
      violations.report(
          member, "I3 log matching", "has another entry at " + position + " in " + where.get());
    }
  }

  /** The log of a member has changed. Before, it had this committed entry. */
  public void keepsCommitted(M member, LogView now, long index, long chainHash) {
    if (!now.has(index, chainHash)) {
      violations.report(
          member, "I15 nothing committed is truncated", "has lost the committed entry " + index);
    }
  }

  /**
   * A member has truncated its log.
   *
   * @param first the first entry that was removed
   * @param replacement what its leader has sent in that place; null if nothing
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
