package io.pekkoraft.rules;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.state.NodeState;
import org.apache.pekko.annotation.InternalApi;

/** Decides whether to grant a vote or a pre-vote (Raft 5.2, 5.4.1; thesis 9.6). */
@InternalApi
public final class VoteRule {
  private VoteRule() {}

  /** Decides on a vote request for the member's current term. */
  public static VoteVerdict decide(NodeState state, NodeId candidate, LogPosition candidateLast) {
    NodeId votedFor = state.votedFor();
    if (votedFor != null && !votedFor.equals(candidate)) {
      return VoteVerdict.ALREADY_VOTED;
    }
    return decideByLog(state, candidateLast);
  }

  /**
   * Decides on a pre-vote. The request must be for a future term, so this member cannot have voted
   * in that term yet.
   */
  public static VoteVerdict decidePreVote(
      NodeState state, long askedTerm, LogPosition candidateLast) {
    return askedTerm <= state.term() ? VoteVerdict.OLD_TERM : decideByLog(state, candidateLast);
  }

  /**
   * Returns whether a member may vote for itself. It must not do so if it knows that it lacks
   * committed entries.
   */
  public static boolean permitsOwn(NodeState state) {
    return decideByLog(state, state.log().last()).granted();
  }

  /**
   * The candidate's log must be at least as up to date as the voter's (Raft 5.4.1). It must also
   * reach any entry that the voter knows to be committed, even if the voter lacks that entry. A
   * candidate without that entry could win only with the vote of a member that has lost data.
   */
  private static VoteVerdict decideByLog(NodeState state, LogPosition candidateLast) {
    return candidateLast.compareTo(state.log().last()) >= 0
            && candidateLast.compareTo(state.heardCommitted()) >= 0
        ? VoteVerdict.GRANT
        : VoteVerdict.LOG_BEHIND;
  }
}
