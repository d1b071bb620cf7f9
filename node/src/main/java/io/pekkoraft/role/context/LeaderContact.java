package io.pekkoraft.role.context;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.rules.StickinessRule;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the last contact with a leader, across roles and terms. For some time after each contact,
 * this member refuses to vote for other candidates (leader stickiness). The start of the member
 * counts as a contact.
 */
public final class LeaderContact {
  private final long startNanos;
  private long earlierRunsUntilNanos;
  private long othersUntilNanos;
  private long untilNanos;
  private @Nullable NodeId leader;
  private long term;
  private long atNanos;
  private long matchedIndex;
  private long newestSentNanos;
  private long transferId = PeerMessage.NO_TRANSFER;

  LeaderContact(long startNanos, long electionTimeoutNanos) {
    this.startNanos = startNanos;
    this.atNanos = startNanos;
    refuseVotesAfterStart(electionTimeoutNanos);
  }

  /**
   * Refuses votes for the given time after this member's start. Before it restarted, the member may
   * have promised a leader not to vote for other candidates.
   */
  public void refuseVotesAfterStart(long stickyNanos) {
    earlierRunsUntilNanos = startNanos + stickyNanos;
    othersUntilNanos = earlierRunsUntilNanos;
    untilNanos = earlierRunsUntilNanos;
  }

  /**
   * Records an accepted message from the leader of {@code inTerm}.
   *
   * @param sentNanos the send time, on the leader's clock
   * @param named the id of the leadership transfer in the message, or {@code NO_TRANSFER}
   * @param stickyNanos how long to refuse votes for other members
   */
  public void heard(
      NodeId from, long inTerm, long nowNanos, long sentNanos, long named, long stickyNanos) {
    sticksTo(from, nowNanos + stickyNanos);
    boolean first = inTerm != term;
    if (first) {
      matchedIndex = 0;
    }
    leader = from;
    term = inTerm;
    atNanos = nowNanos;
    noteTransfer(first, sentNanos, named);
  }

  /**
   * Renews leader stickiness when an idle group resumes its heartbeats, as if the leader had just
   * sent a message. The leader is not told, so no lease depends on the renewal.
   */
  public void resume(long nowNanos, long stickyNanos) {
    untilNanos = later(untilNanos, nowNanos + stickyNanos);
    atNanos = nowNanos;
  }

  private void sticksTo(NodeId from, long endNanos) {
    if (!from.equals(leader)) {
      othersUntilNanos = later(othersUntilNanos, untilNanos);
      untilNanos = endNanos;
    } else {
      untilNanos = later(untilNanos, endNanos);
    }
  }

  private static long later(long one, long other) {
    return one - other > 0 ? one : other;
  }

  /**
   * Keeps the transfer id of the most recently sent message, so that a delayed message cannot
   * revive an aborted transfer. If two messages with the same send time disagree, no transfer is
   * assumed.
   */
  private void noteTransfer(boolean first, long sentNanos, long named) {
    long order = sentNanos - newestSentNanos;
    if (first || order > 0) {
      newestSentNanos = sentNanos;
      transferId = named;
    } else if (order == 0 && named != transferId) {
      transferId = PeerMessage.NO_TRANSFER;
    }
  }

  /**
   * Records that this member was itself the leader until now.
   *
   * @param quorumHeardNanos the send time of the latest message that a majority acknowledged
   * @param handedOver the id of the leadership transfer in progress, or {@code NO_TRANSFER}
   * @param stickyNanos how long after that send time to refuse votes for other members
   */
  public void led(
      NodeId self, long ownTerm, long quorumHeardNanos, long handedOver, long stickyNanos) {
    sticksTo(self, quorumHeardNanos + stickyNanos);
    matchedIndex = ownTerm == term ? matchedIndex : 0;
    leader = self;
    term = ownTerm;
    atNanos = quorumHeardNanos;
    transferId = handedOver;
  }

  /**
   * Returns the last index at which this member's log is known to match the most recent leader's
   * log.
   */
  public long matchedIndex() {
    return matchedIndex;
  }

  public void matched(long index) {
    matchedIndex = Math.max(matchedIndex, index);
  }

  /** Returns the leader of the given term, or null if it is not known. */
  public @Nullable NodeId leaderOf(long ofTerm) {
    return term == ofTerm ? leader : null;
  }

  public long atNanos() {
    return atNanos;
  }

  /** Returns the send time of the leader's latest message, on the leader's clock. */
  public long sentNanos() {
    return newestSentNanos;
  }

  public boolean permitsVoteFor(NodeId asker, long nowNanos) {
    return StickinessRule.permits(asker, leader, untilNanos, othersUntilNanos, nowNanos);
  }

  /** Returns whether a leadership transfer overrides leader stickiness. */
  public boolean isLiftedFor(long transfer, long askedTerm, long nowNanos) {
    return StickinessRule.isLifted(
        transfer, askedTerm, transferId, term, earlierRunsUntilNanos, nowNanos);
  }
}
