package io.pekkoraft.role.replication;

import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.snapshot.StallDetector;

/**
 * Limits the entries that a leader sends to a witness. A witness stores no commands, so it writes
 * faster than the full voters, which do store them. Without a limit, its log would usually be ahead
 * of their logs. After a crash of the leader, the witness would then refuse to vote for any of
 * them. A witness therefore gets an entry only after every full voter, including the leader, has it
 * on disk. The leader does not wait for voters that have fallen behind, but at least one full voter
 * must have the entry.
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

  /** Returns the last index that may be sent to a witness now. */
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
