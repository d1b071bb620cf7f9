package io.pekkoraft.testkit.safety;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What is committed, and in which order it is applied: I4, I6, I7, I8, I16 and I18. */
public final class CommitSafety<M> {
  private final Violations<M> violations;

  public CommitSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** A member leads, and earlier leaders have committed up to this entry. */
  public void leadsAfterCommit(M leader, LogView log, long index, long chainHash) {
    if (!log.has(index, chainHash)) {
      violations.report(
          leader, "I4 a leader has all that is committed", "leads without entry " + index);
    }
  }

  /**
   * A member leads, and a client of an earlier leader was told that this entry is committed.
   *
   * @param chainHash null if the observer does not know it
   */
  public void leadsAfterAnswer(M leader, LogView log, long index, @Nullable Long chainHash) {
    if (!(chainHash == null ? log.holds(index) : log.has(index, chainHash))) {
      violations.report(
          leader,
          "I18 what is acknowledged is in every later leader's log",
          "leads without entry " + index);
    }
  }

  /** A member has committed up to an index at which this entry is known to be committed. */
  public void commits(M member, LogView log, long index, long chainHash) {
    if (log.differs(index, chainHash)) {
      violations.report(
          member,
          "I6 what is committed is the same everywhere",
          "commits another entry at " + index);
    }
  }

  /**
   * A member is the first to say that an entry is committed.
   *
   * @param holders the members that have the entry on disk
   */
  public void committedFirst(M member, long index, Set<NodeId> holders, Configuration members) {
    if (!Quorums.isMajority(members, holders::contains)) {
      violations.report(
          member,
          "I7 a majority holds on disk what is committed",
          "commits entry " + index + ", which is on " + holders + " of " + members);
    }
  }

  /** The commit index of one process is seen twice. */
  public void commitIndexMoved(M member, long before, long now) {
    if (now < before) {
      violations.report(
          member, "I8 commit never falls", "had committed " + before + ", and now " + now);
    }
  }

  /** The indexes of one member at one instant. */
  public void indexes(M member, long snapshot, long applied, long commit, long last) {
    if (snapshot > commit || applied > commit || commit > last) {
      violations.report(
          member,
          "I8 snapshot <= applied <= commit <= last",
          "has snapshot %d, applied %d, commit %d, last %d"
              .formatted(snapshot, applied, commit, last));
    }
  }

  /**
   * A state machine applies an entry.
   *
   * @param commandsOnly whether the observer misses the entries that are no commands
   */
  public void applies(M member, long previous, long index, boolean commandsOnly) {
    if (commandsOnly ? index <= previous : index != previous + 1) {
      violations.report(
          member,
          "I16 entries are applied in order, once",
          "applies " + index + " after " + previous);
    }
  }
}
