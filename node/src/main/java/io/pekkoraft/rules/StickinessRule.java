package io.pekkoraft.rules;

import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Leader stickiness (thesis 4.2.3 and 6.4.1): after each message from a leader, a member grants no
 * vote or pre-vote for at least an election timeout, not even to itself. The same applies after a
 * restart, because the member no longer knows its last leader. Leases depend on this rule.
 *
 * <p>This wait is the member's <em>promise</em> to the leader, and a change of term does not end
 * it. The member may still vote for its most recent leader, unless its promise to an earlier leader
 * has not expired yet.
 */
@InternalApi
public final class StickinessRule {
  private StickinessRule() {}

  /**
   * @param asker the candidate
   * @param heardLeader the most recent leader, or null
   * @param untilNanos when the promise to that leader expires
   * @param othersUntilNanos when the promises to earlier leaders expire, including those from
   *     before a restart
   * @param nowNanos a fresh reading of the same clock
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
   * Returns whether a leadership transfer overrides the rule (thesis 3.10, 4.2.3). The leader gives
   * each transfer an id. The vote request and the leader's latest message must carry the same id,
   * and the candidate must stand in the very next term. Without the id, a delayed {@code
   * TimeoutNow} from an abandoned transfer could start an election during the old leader's lease.
   * Promises from before a restart are never overridden.
   *
   * @param transferId the id in the vote request, or 0 for none
   * @param heardTransferId the id in the most recent leader's latest message, or 0 for none
   * @param heardTerm that leader's term
   * @param earlierRunsUntilNanos when the promises from before the restart expire
   * @param nowNanos a fresh reading of the same clock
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
