package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.KeptLog;
import io.pekkoraft.role.context.NodeContext;

/**
 * Decides how much of the log stays on disk for absent members, so that they need not fetch a large
 * snapshot. Every member keeps that log, because any of them may be the leader when the absent
 * member returns.
 *
 * <p>Only the storage layer knows how much of that log is really still on disk. So a leader tries
 * to read the entries, and falls back to a snapshot if they are gone.
 */
public final class AbsentMembers {
  private final NodeContext node;
  private final StateSize size;

  /** The last committed index that all members have. It is 0 after a restart. */
  private long sharedIndex;

  /** The highest index that could not be read from disk. */
  private long missingIndex;

  AbsentMembers(NodeContext node, StateSize size) {
    this.node = node;
    this.size = size;
  }

  /** Notes that all members have the committed log up to this entry. */
  public void allHave(long index) {
    sharedIndex = Math.max(sharedIndex, index);
  }

  /**
   * Returns the highest index passed to {@link #allHave}. Returns 0 if the state machine's state is
   * small, because a snapshot is then cheap and no log is kept for absent members.
   */
  public long sharedIndex() {
    return size.isLarge() ? sharedIndex : 0;
  }

  /** Returns whether the log may still be on disk from this index on. */
  public boolean mayHaveLogFrom(long index) {
    return size.isLarge() && index > missingIndex;
  }

  /** Notes that this entry could not be read from disk. */
  public void lacks(long index) {
    missingIndex = Math.max(missingIndex, index);
  }

  /**
   * Returns the part of the log to keep. It includes the entry at {@code sharedIndex}, because an
   * append must name the term of the preceding entry.
   */
  KeptLog keptLog() {
    return size.isLarge()
        ? new KeptLog(sharedIndex, node.settings().snapshots().keptLogBytes(), size.bytes())
        : KeptLog.NONE;
  }
}
