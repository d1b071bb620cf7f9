package io.pekkoraft.role.apply;

import io.pekkoraft.role.context.NodeContext;

/** Notices that a member has entries, and has applied none of them for an election timeout. */
public final class ApplyStall {
  private static final long NONE = -1;

  private final NodeContext node;
  private long appliedIndex = NONE;
  private long sinceNanos;

  public ApplyStall(NodeContext node) {
    this.node = node;
  }

  /** To be asked again and again: the time counts from the first call that finds it so. */
  public boolean lasts(long applied) {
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
