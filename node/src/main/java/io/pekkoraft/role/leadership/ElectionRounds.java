package io.pekkoraft.role.leadership;

import io.pekkoraft.role.context.NodeContext;

/**
 * How long the rounds of an election last at this member. A round that is shorter than a round trip
 * and a flush can never be won, so its length doubles in two cases:
 *
 * <ul>
 *   <li>A pre-vote is granted after its round has expired.
 *   <li>An election has expired while votes were overdue, and the next pre-vote is won at once. The
 *       voters are there, so their disks or this member's were too slow. No late vote would show
 *       that, because the next term cancels a vote that is still being written.
 * </ul>
 *
 * <p>Both need an answer, so an outage alone lengthens nothing. A leader ends the lengthening.
 *
 * <p>Only progress depends on these times. A late grant still counts for nothing, and neither
 * leader stickiness nor a lease uses them.
 */
public final class ElectionRounds {
  private static final int LONGEST_TIMEOUTS = 8;

  private final NodeContext node;
  private int factor = 1;

  /** The newest round of pre-votes that has expired. */
  private long expiredRound;

  /** The rounds up to this one began with another length, and say nothing about the present one. */
  private long outdatedRound;

  private boolean wereVotesOverdue;
  private long attemptBeganNanos;

  public ElectionRounds(NodeContext node) {
    this.node = node;
    this.attemptBeganNanos = node.monotonicNanos();
  }

  /** Returns how long a wait lasts now that usually lasts so long. */
  public long lengthened(long usualNanos) {
    return factor * usualNanos;
  }

  /** A round of pre-votes begins, or an election that needs none. */
  public void attemptBegins() {
    attemptBeganNanos = node.monotonicNanos();
  }

  /** The others were asked in this round, and no majority has granted it in time. */
  public void preVoteExpired(long round) {
    expiredRound = round;
    wereVotesOverdue = false;
  }

  /** Called for each grant, in any role. */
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

  /** An election has expired without the answer of a member that had granted the pre-vote. */
  public void votesOverdue() {
    wereVotesOverdue = true;
  }

  private void lengthen() {
    factor = Math.min(2 * factor, LONGEST_TIMEOUTS);
    outdatedRound = node.nextRound();
  }

  /** This member has heard a leader, or leads. */
  public void leaderKnown() {
    factor = 1;
    outdatedRound = Math.max(outdatedRound, expiredRound);
    wereVotesOverdue = false;
  }

  /**
   * How long a member that has just won waits at least for the answers to its first heartbeats:
   * twice as long as its pre-vote and its election took together.
   */
  public long firstAnswersNanos() {
    long tookNanos = node.monotonicNanos() - attemptBeganNanos;
    return Math.min(2 * tookNanos, LONGEST_TIMEOUTS * node.settings().electionTimeoutNanos());
  }
}
