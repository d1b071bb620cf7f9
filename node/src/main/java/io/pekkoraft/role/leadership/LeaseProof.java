package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.rules.LeaderLease;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks each voter's promise not to vote for another candidate for a while (leader stickiness). No
 * other leader can be elected while the promises of a majority hold.
 *
 * <p>A voter promises only a duration that it has on disk, and refuses votes for that long after a
 * restart ({@link LeaderStickiness}). Like Raft itself, a lease assumes that no voter starts on an
 * old copy of its disk.
 */
final class LeaseProof {
  private final NodeContext node;
  private final PeerCheck peers;
  private final LeaderStickiness stickiness;
  private final long electedNanos;
  private final long neverNanos;
  private final Map<NodeId, Long> provenNanos = new HashMap<>();

  LeaseProof(NodeContext node, PeerCheck peers, LeaderStickiness stickiness, long electedNanos) {
    this.node = node;
    this.peers = peers;
    this.stickiness = stickiness;
    this.electedNanos = electedNanos;
    this.neverNanos = electedNanos - 2 * node.settings().electionTimeoutNanos();
  }

  /**
   * Records a voter's promise.
   *
   * @param sentNanos the send time of the message that the voter has acknowledged. The promise is
   *     ignored if that message was sent before this leader was elected
   * @param stickyNanos how long the voter refuses other candidates after receiving that message
   */
  void promised(NodeId from, long sentNanos, long stickyNanos) {
    if (sentNanos - electedNanos >= 0) {
      provenNanos.merge(
          from, proven(sentNanos, stickyNanos), (before, now) -> now - before > 0 ? now : before);
    }
  }

  private long proven(long sentNanos, long stickyNanos) {
    RoleSettings settings = node.settings();
    return LeaderLease.provenNanos(
        sentNanos, stickyNanos, settings.electionTimeoutNanos(), settings.driftBound());
  }

  /**
   * Returns the time from which the leader's lease runs. This is the latest time for which a
   * majority of the voters has given its promise. See {@link LeaderLease#provenNanos}.
   */
  long quorumProvenNanos() {
    long own = proven(node.monotonicNanos(), stickiness.promisedNanos());
    return node.state()
        .configuration()
        .reachedByMajority(voter -> {
          if (voter.equals(node.self())) {
            return own;
          }
          return peers.doubts(voter) ? neverNanos : provenNanos.getOrDefault(voter, neverNanos);
        });
  }
}
