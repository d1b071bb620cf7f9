package io.pekkoraft.role.apply;

import io.pekkoraft.role.context.NodeContext;

/** Detects that a member with unapplied entries has made no progress for an election timeout. */
public final class ApplyStall {
  private static final long NONE = -1;

  private final NodeContext node;
  private long appliedIndex = NONE;
  private long sinceNanos;

  public ApplyStall(NodeContext node) {
    this.node = node;
  }

  /**
   * Returns whether the member is stalled. Call this periodically: the timeout starts at the first
   * call that passes the current value of {@code applied}.
   */
  public boolean isStalled(long applied) {
    if (applied >= node.state().log().lastIndex()) {
      appliedIndex = NONE;
      return false;
    }
    if (applied != appliedIndex) {
      appliedIndex = applied;
      sinceNanos = node.monotonicNanos();
    }
    return node.monotonicNanos() - sinceNanos >= node.settings().electionTimeoutNanos();
  }
}
