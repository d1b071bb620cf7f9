package io.pekkoraft.role;

/** Notices that a member has entries, and has applied none of them for an election timeout. */
final class Standstill {
  private static final long NONE = -1;

  private final NodeContext node;
  private long appliedIndex = NONE;
  private long sinceNanos;

  Standstill(NodeContext node) {
    this.node = node;
  }

  /** To be asked again and again: the time counts from the first call that finds it so. */
  boolean lasts(long applied) {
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
