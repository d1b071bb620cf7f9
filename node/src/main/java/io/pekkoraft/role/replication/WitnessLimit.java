package io.pekkoraft.role.replication;

import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.snapshot.StallDetector;

/**
 * How much of the log a leader may send to a witness. A witness votes for nobody whose log is
 * shorter than its own, so it gets only what is on the disk of every full voter that keeps up, this
 * leader included, and never what is on the disk of none.
 */
final class WitnessLimit {
  private final NodeContext node;
  private final StallDetector stalls;
  private final Replication replication;

  WitnessLimit(NodeContext node, StallDetector stalls, Replication replication) {
    this.node = node;
    this.stalls = stalls;
    this.replication = replication;
  }

  /** The last entry that a witness may have now. */
  long lastIndex() {
    long last = node.state().log().lastIndex();
    long now = node.monotonicNanos();
    long patience = node.settings().electionTimeoutNanos();
    long storedByOne = node.durableIndex();
    long storedByAll = stalls.canVoteInTime() ? node.durableIndex() : last;
    for (Progress other : replication.followers()) {
      if (!other.isWitness() && node.state().configuration().isVoter(other.follower)) {
        storedByOne = Math.max(storedByOne, replication.durableMatch(other.follower));
        if (other.keepsUp(now, last, patience)) {
          storedByAll = Math.min(storedByAll, other.matchIndex());
        }
      }
    }
    return Math.min(storedByOne, storedByAll);
  }
}
