package io.pekkoraft.rules;

import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Decides how a follower handles the entries of an append (Raft 5.3; Figure 2, AppendEntries, steps
 * 2 to 4).
 */
@InternalApi
public final class AppendRule {
  private AppendRule() {}

  public sealed interface Verdict {}

  /**
   * The logs match at the previous index.
   *
   * @param truncateFrom the first conflicting index, from which the log must be truncated, or 0
   * @param append the entries that the follower does not have yet
   */
  public record Accept(long truncateFrom, List<LogEntry> append) implements Verdict {}

  /**
   * The logs do not match at the previous index.
   *
   * @param index the last index that may match, as a hint for the leader
   * @param term the follower's term at that index
   */
  public record Refuse(long index, long term) implements Verdict {}

  /**
   * The leader's log contradicts an entry that the follower has committed, or the two logs have
   * different chain hashes (hashes of all entries up to a position) at the same position. So one of
   * the logs is corrupt. The member must stop.
   */
  public record Diverged(String reason) implements Verdict {}

  public static Verdict decide(NodeState state, EntrySlice slice) {
    RaftLog log = state.log();
    LogPosition previous = slice.previous();
    if (previous.index() > log.lastIndex()) {
      return refuse(log, previous);
    }
    if (previous.index() >= log.base().index()) {
      if (log.termAt(previous.index()) != previous.term()) {
        return previous.index() <= state.commitIndex()
            ? new Diverged(
                "the leader has term "
                    + previous.term()
                    + " at committed index "
                    + previous.index()
                    + ", here it is "
                    + log.termAt(previous.index()))
            : refuse(log, previous);
      }
      if (log.hashAt(previous.index()) != slice.previousHash()) {
        return new Diverged(
            "same position "
                + previous
                + " but another chain hash: the logs differ somewhere before it");
      }
    }
    return merge(state, slice.entries());
  }

  private static Verdict refuse(RaftLog log, LogPosition previous) {
    long index =
        log.lastIndexWithTermAtMost(
            previous.term(), Math.min(previous.index() - 1, log.lastIndex()));
    return new Refuse(index, log.termAt(index));
  }

  /**
   * Truncates only on a real conflict, because a delayed or shorter append must not shorten a
   * matching log.
   */
  private static Verdict merge(NodeState state, List<LogEntry> entries) {
    RaftLog log = state.log();
    for (int i = 0; i < entries.size(); i++) {
      LogEntry entry = entries.get(i);
      if (entry.index() > log.lastIndex()) {
        return new Accept(0, entries.subList(i, entries.size()));
      }
      if (entry.index() < log.base().index()) {
        continue; // the follower's snapshot already covers this entry
      }
      if (log.termAt(entry.index()) != entry.term()) {
        return entry.index() <= state.commitIndex()
            ? new Diverged(
                "the leader has "
                    + entry
                    + " at a committed index, here it has term "
                    + log.termAt(entry.index()))
            : new Accept(entry.index(), entries.subList(i, entries.size()));
      }
      if (log.hashAt(entry.index()) != entry.hash()) {
        return new Diverged("same position " + entry.position() + " but another chain hash");
      }
    }
    return new Accept(0, List.of());
  }
}
