package io.pekkoraft.rules;

import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * No node grants a vote or a pre-vote, its own included, before the time is over for which it
 * promised a leader to hold off: an election timeout at least after each word of it (thesis 4.2.3
 * and 6.4.1, and ours: a restarted voter forgot whom it heard, and holds off after its start).
 * Leases rest on it. A change of term does not reset it; the leader that was heard is itself
 * exempt, but not from what was promised to others.
 */
@InternalApi
public final class StickinessRule {
  private StickinessRule() {}

  /**
   * @param asker who wants the vote
   * @param heardLeader the leader heard last, or null
   * @param untilNanos the end of what was promised to that leader
   * @param othersUntilNanos the end of what was promised to leaders before it, in this life or an
   *     earlier one
   * @param nowNanos the same clock, read just now
   */
  public static boolean permits(
      NodeId asker,
      @Nullable NodeId heardLeader,
      long untilNanos,
      long othersUntilNanos,
      long nowNanos) {
    return nowNanos - othersUntilNanos >= 0
        && (asker.equals(heardLeader) || nowNanos - untilNanos >= 0);
  }

  /**
   * Whether a live leadership transfer lifts the rule (thesis 3.10, 4.2.3): the newest message
   * accepted of the leader names the same transfer, and the candidate stands in the very next term.
   * It never lifts what a restarted node owes to a leader whom it forgot.
   *
   * @param transferId named by the candidate; 0: none
   * @param heardTransferId named by the newest message of the leader heard last; 0: none
   * @param heardTerm that leader's term
   * @param formerLivesUntilNanos the end of what earlier lives may have promised
   * @param nowNanos the same clock, read just now
   */
  public static boolean isLifted(
      long transferId,
      long askedTerm,
      long heardTransferId,
      long heardTerm,
      long formerLivesUntilNanos,
      long nowNanos) {
    return transferId != 0
        && transferId == heardTransferId
        && askedTerm == heardTerm + 1
        && nowNanos - formerLivesUntilNanos >= 0;
  }
}
