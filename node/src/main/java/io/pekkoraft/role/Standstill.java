package io.pekkoraft.role;

/** Notices that a member has entries, and has applied none of them for an election timeout. */
final class Standstill {
  private final NodeContext node;
  private long appliedIndex = -1;
  private long sinceNanos;

  Standstill(NodeContext node) {
    this.node = node;
  }

  /** To be asked again and again: the time counts from the first call with this index. */
  boolean lasts(long applied) {
    if (applied != appliedIndex || applied >= node.state().log().lastIndex()) {
      appliedIndex = applied;
      sinceNanos = node.monotonicNanos();
    }
    return node.monotonicNanos() - sinceNanos >= node.settings().electionTimeoutNanos();
  }
}
