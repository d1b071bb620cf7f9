package io.pekkoraft.role.leadership;

import io.pekkoraft.role.context.NodeContext;

/**
 * Adapts the length of this member's election rounds. A round is one attempt to collect pre-votes
 * or votes, and its length is how long the member waits for them. A round that is shorter than a
 * round trip plus a disk flush can never be won, so the length doubles in two cases:
 *
 * <ul>
 *   <li>A pre-vote is granted after its round has expired.
 *   <li>An election times out with votes missing, and the next pre-vote is won at once. This shows
 *       that the voters are reachable, so a voter's disk must have been too slow. The late vote
 *       itself never arrives, because the next term cancels a vote that is still being written.
 * </ul>
 *
 * <p>In both cases a peer has replied. So the rounds do not grow during a long outage, and the
 * election after the outage is not delayed. The length is reset when a leader is known.
 *
 * <p>The length of a round affects only liveness. A pre-vote that is granted late still does not
 * count, and neither leader stickiness nor leases depend on the length.
 */
public final class ElectionRounds {
  private static final int LONGEST_TIMEOUTS = 8;

  private final NodeContext node;
  private int factor = 1;

  /** The newest round of pre-votes that has expired. */
  private long expiredRound;

  /**
   * The last round that began before the length changed. A late grant for this round or an earlier
   * one does not double the length again.
   */
  private long outdatedRound;

  private boolean wereVotesOverdue;
  private long attemptBeganNanos;

  public ElectionRounds(NodeContext node) {
    this.node = node;
    this.attemptBeganNanos = node.monotonicNanos();
  }

  /** Scales a timeout by the current factor. */
  public long lengthened(long usualNanos) {
    return factor * usualNanos;
  }

  /** Called when a pre-vote begins, or an election that needs no pre-vote. */
  public void attemptBegins() {
    attemptBeganNanos = node.monotonicNanos();
  }

  /** Called when a pre-vote round has timed out without a majority. */
  public void preVoteExpired(long round) {
    expiredRound = round;
    wereVotesOverdue = false;
  }

  /** Called for each pre-vote that a peer grants, whatever this member's role is by then. */
  public void preVoteGranted(long round) {
    if (round > outdatedRound && round <= expiredRound) {
      lengthen();
    }
  }

  public void electionBegins() {
    if (wereVotesOverdue) {
      lengthen();
    }
    wereVotesOverdue = false;
  }

  /**
   * Called when an election has timed out, and a member that granted its pre-vote has not answered
   * the vote request.
   */
  public void votesOverdue() {
    wereVotesOverdue = true;
  }

  private void lengthen() {
    factor = Math.min(2 * factor, LONGEST_TIMEOUTS);
    outdatedRound = node.nextRound();
  }

  /** Resets the length, because this member knows a leader or has become one. */
  public void leaderKnown() {
    factor = 1;
    outdatedRound = Math.max(outdatedRound, expiredRound);
    wereVotesOverdue = false;
  }

  /**
   * Returns the minimum time that a new leader waits for its first heartbeat replies. It is twice
   * the time that the pre-vote and the election took. The wait is not derived from the length of a
   * round, because that length may be too short for the network even if this member was lucky
   * enough to win.
   */
  public long firstAnswersNanos() {
    long tookNanos = node.monotonicNanos() - attemptBeganNanos;
    return Math.min(2 * tookNanos, LONGEST_TIMEOUTS * node.settings().electionTimeoutNanos());
  }
}
