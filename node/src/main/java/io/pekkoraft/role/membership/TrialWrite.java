package io.pekkoraft.role.membership;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Replication;

/**
 * Tests the members' disks with an empty <em>trial entry</em> before the leader changes the voters.
 * A joint configuration cannot be undone, and blocks all writes if it needs a member with a broken
 * disk for a majority. In an idle group, a broken disk looks healthy until it has something to
 * store.
 */
public final class TrialWrite {
  /**
   * A trial entry expires if {@link #permits} has not checked it for this many election timeouts.
   */
  private static final int VALID_ELECTION_TIMEOUTS = 2;

  private final NodeContext node;
  private final Replication replication;
  private final Runnable appendEmpty;

  /** The index of the trial entry, or 0 if there is none. */
  private long index;

  private long askedNanos;

  public TrialWrite(NodeContext node, Replication replication, Runnable appendEmpty) {
    this.node = node;
    this.replication = replication;
    this.appendEmpty = appendEmpty;
  }

  /**
   * Returns whether a majority of {@code next} has stored a recent trial entry. Appends a trial
   * entry if there is no recent one. A configuration that only changes learners needs no trial.
   */
  boolean permits(Configuration next) {
    if (!next.isJoint()) {
      return true;
    }
    long now = node.monotonicNanos();
    long validNanos = VALID_ELECTION_TIMEOUTS * node.settings().electionTimeoutNanos();
    if (index == 0 || now - askedNanos >= validNanos) {
      appendEmpty.run();
      index = node.state().log().lastIndex();
    }
    askedNanos = now;
    return next.isMajority(member -> replication.durableMatch(member) >= index);
  }

  /**
   * Forgets the trial entry after the members have changed, because the next change needs a trial
   * entry of its own.
   */
  void forget() {
    index = 0;
  }
}
