package io.pekkoraft.role.context;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.rules.StickinessRule;
import org.jspecify.annotations.Nullable;

/**
 * When a leader was last heard, in any role and term since this process started, and until when
 * this member therefore refuses votes. The start itself counts as the first contact.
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
    owes(electionTimeoutNanos);
  }

  /** A restart forgets which leader was heard, but not for how long votes were promised to it. */
  public void owes(long stickyNanos) {
    earlierRunsUntilNanos = startNanos + stickyNanos;
    othersUntilNanos = earlierRunsUntilNanos;
    untilNanos = earlierRunsUntilNanos;
  }

  /**
   * A message of the leader of {@code inTerm} was accepted.
   *
   * @param sentNanos the leader's clock when it was sent
   * @param named the transfer that it names, or none
   * @param stickyNanos for how long nobody else gets a vote now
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
   * This member has slept, and sticks to its leader as if it had just heard it. The leader learns
   * nothing of this, so no lease rests on it.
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
   * What was sent last counts, in whatever order messages come: one from before a transfer was
   * aborted must not bring it back. Of two sent at once, nobody knows which was the last.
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
   * This node itself has led this term until now.
   *
   * @param quorumHeardNanos when it was sent what a majority acknowledged last
   * @param handedOver the transfer under way, or none
   * @param stickyNanos for how long from then nobody else gets a vote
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

  /** Up to where the log was found to match that of the leader heard last, in its term. */
  public long matchedIndex() {
    return matchedIndex;
  }

  public void matched(long index) {
    matchedIndex = Math.max(matchedIndex, index);
  }

  /** The leader of this term, or null if none was heard in it. */
  public @Nullable NodeId leaderOf(long ofTerm) {
    return term == ofTerm ? leader : null;
  }

  public long atNanos() {
    return atNanos;
  }

  /** What the newest message of that leader shows, by its clock. */
  public long sentNanos() {
    return newestSentNanos;
  }

  /** {@link StickinessRule}, with this contact. */
  public boolean permitsVoteFor(NodeId asker, long nowNanos) {
    return StickinessRule.permits(asker, leader, untilNanos, othersUntilNanos, nowNanos);
  }

  /** {@link StickinessRule#isLifted}, with this contact. */
  public boolean isLiftedFor(long transfer, long askedTerm, long nowNanos) {
    return StickinessRule.isLifted(
        transfer, askedTerm, transferId, term, earlierRunsUntilNanos, nowNanos);
  }
}
