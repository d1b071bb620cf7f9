package io.pekkoraft.rules;

import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Leader stickiness (thesis 4.2.3 and 6.4.1): after each message of a leader, a node grants no vote
 * or pre-vote, its own included, for at least an election timeout. The same holds after a start,
 * because a restarted node has forgotten which leader it heard. Leases rest on this rule.
 *
 * <p>A change of term does not end the wait. The leader that was heard last may get a vote, unless
 * the node is still bound to an earlier leader.
 */
@InternalApi
public final class StickinessRule {
  private StickinessRule() {}

  /**
   * @param asker who wants the vote
   * @param heardLeader the leader heard last, or null
   * @param untilNanos the end of what was promised to that leader
   * @param othersUntilNanos the end of what was promised to leaders before it, in this run or an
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
   * @param earlierRunsUntilNanos the end of what earlier runs may have promised
   * @param nowNanos the same clock, read just now
   */
  public static boolean isLifted(
      long transferId,
      long askedTerm,
      long heardTransferId,
      long heardTerm,
      long earlierRunsUntilNanos,
      long nowNanos) {
    return transferId != 0
        && transferId == heardTransferId
        && askedTerm == heardTerm + 1
        && nowNanos - earlierRunsUntilNanos >= 0;
  }
}
