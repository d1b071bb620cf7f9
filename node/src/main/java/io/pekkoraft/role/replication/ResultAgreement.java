package io.pekkoraft.role.replication;

/**
 * The leader's knowledge of whether one follower's state machine returns the same results as its
 * own. The members compare hashes of their command results, to detect diverged state machines.
 * {@link HeartbeatSender} exchanges the hashes, and {@link ResultVote} decides who is outvoted.
 */
public final class ResultAgreement {
  /** The last index up to which the follower's results are known to equal the leader's. */
  private long agreedIndex;

  /**
   * An upper bound on the index of the first result that differs from the leader's, or 0 if no
   * difference is known.
   */
  private long differsBy;

  /** The first index at which the follower reports a different result, or 0 if it reports none. */
  private long differsAt;

  /**
   * The follower's applied index when it last reported a different result. A restart of the
   * follower does not reset this value.
   */
  private long differedThrough;

  /** The cumulative hash of the results up to the follower's applied index, or 0 if it has none. */
  private int resultHash;

  /**
   * Whether heartbeats must carry the hash of each single result, because the leader or the
   * follower has no cumulative hash to compare.
   */
  private boolean needsSingles;

  /**
   * Every heartbeat since {@link #singlesNanos} has carried the hash of each single result up to
   * this index. The value is 0 if no such heartbeat awaits a reply.
   */
  private long singlesThrough;

  /** The timestamp of the first of those heartbeats. It has no meaning while there is none. */
  private long singlesNanos;

  ResultAgreement() {}

  /**
   * @param same whether the follower's results up to this index equal the leader's
   */
  void compared(long index, boolean same) {
    agreedIndex = same ? index : agreedIndex;
    differsBy = same ? 0 : index;
    needsSingles = false;
    singlesThrough = 0;
  }

  /**
   * Records that a heartbeat reply had no result hash that the leader could compare with its own.
   *
   * @param sentNanos the timestamp of that heartbeat
   */
  void notCompared(long sentNanos, long appliedIndex) {
    needsSingles = true;
    differsBy = 0;
    if (singlesThrough > 0 && sentNanos - singlesNanos >= 0) {
      agreedIndex = Math.max(agreedIndex, Math.min(singlesThrough, appliedIndex));
      singlesThrough = 0;
    }
  }

  /** Records what a heartbeat reply says about the follower's results. */
  void reported(long appliedIndex, int resultHash, long differsAt) {
    this.resultHash = resultHash;
    this.differsAt = differsAt;
    if (differsAt != 0) {
      differedThrough = appliedIndex;
    }
  }

  /** Starts the comparison again, because a restarted follower computes its results again. */
  void restarted() {
    compared(0, true);
  }

  boolean needsSingles() {
    return needsSingles;
  }

  void singlesSent(long through, long nowNanos) {
    if (singlesThrough == 0) {
      singlesThrough = through;
      singlesNanos = nowNanos;
    }
  }

  /** Returns whether more heartbeats are needed to find out if, or where, the results differ. */
  public boolean isLookingForDifference(long appliedIndex) {
    return differsAt == 0 && (differsBy != 0 || (needsSingles && agreedIndex < appliedIndex));
  }

  /** Returns whether no difference is known, and the comparison has reached this index. */
  boolean agreesThrough(long index) {
    return differsAt == 0 && differsBy == 0 && agreedIndex >= index;
  }

  /** Returns whether the follower reports a different result. */
  boolean differs() {
    return differsAt != 0;
  }

  /** Returns the first index at which the follower reports a different result, or 0. */
  public long differsAt() {
    return differsAt;
  }

  long agreedIndex() {
    return agreedIndex;
  }

  long differsBy() {
    return differsBy;
  }

  long differedThrough() {
    return differedThrough;
  }

  int resultHash() {
    return resultHash;
  }
}
