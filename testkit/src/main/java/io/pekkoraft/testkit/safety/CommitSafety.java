package io.pekkoraft.testkit.safety;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks committed entries and the order in which they are applied (invariants I4, I6, I7, I8, I16,
 * I18).
 */
public final class CommitSafety<M> {
  private final Violations<M> violations;

  public CommitSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** Checks that a new leader's log contains the given entry, which was committed earlier. */
  public void leadsAfterCommit(M leader, LogView log, long index, long chainHash) {
    if (!log.has(index, chainHash)) {
      violations.report(
          leader, "I4 a leader has all that is committed", "leads without entry " + index);
    }
  }

  /**
   * Checks that a new leader's log contains the given entry, which was acknowledged to a client
   * earlier.
   *
   * @param chainHash the hash of the log up to that entry, or null if the caller does not know it
   */
  public void leadsAfterAnswer(M leader, LogView log, long index, @Nullable Long chainHash) {
    if (!(chainHash == null ? log.holds(index) : log.has(index, chainHash))) {
      violations.report(
          leader,
          "I18 what is acknowledged is in every later leader's log",
          "leads without entry " + index);
    }
  }

  /** Checks that a member commits the same entry at this index as the other members. */
  public void commits(M member, LogView log, long index, long chainHash) {
    if (log.differs(index, chainHash)) {
      violations.report(
          member,
          "I6 what is committed is the same everywhere",
          "commits another entry at " + index);
    }
  }

  /**
   * Checks that an entry is durable on a majority when the first member commits it.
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

  /** Checks that the commit index of one process does not decrease. */
  public void commitIndexMoved(M member, long before, long now) {
    if (now < before) {
      violations.report(
          member, "I8 commit never falls", "had committed " + before + ", and now " + now);
    }
  }

  /**
   * Checks that a member's snapshot index and applied index do not exceed its commit index, and
   * that the commit index is within its log. Despite the title of the invariant, the snapshot index
   * may exceed the applied index until the state machine has restored the snapshot.
   */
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
   * Checks that a state machine applies entries in order.
   *
   * @param commandsOnly whether the caller reports only commands and omits other entries. If so,
   *     indexes may be skipped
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
