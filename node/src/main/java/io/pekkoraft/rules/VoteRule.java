package io.pekkoraft.rules;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.state.NodeState;
import org.apache.pekko.annotation.InternalApi;

/** Who gets a vote; asked for votes and pre-votes alike (Raft 5.2, 5.4.1; thesis 9.6). */
@InternalApi
public final class VoteRule {
  private VoteRule() {}

  /** A vote in the node's own term, which the request carries. */
  public static VoteVerdict decide(NodeState state, NodeId candidate, LogPosition candidateLast) {
    NodeId votedFor = state.votedFor();
    if (votedFor != null && !votedFor.equals(candidate)) {
      return VoteVerdict.ALREADY_VOTED;
    }
    return decideByLog(state, candidateLast);
  }

  /**
   * A pre-vote for a term that is not yet there: would the vote be given? Nobody can have it yet.
   */
  public static VoteVerdict decidePreVote(
      NodeState state, long askedTerm, LogPosition candidateLast) {
    return askedTerm <= state.term() ? VoteVerdict.OLD_TERM : decideByLog(state, candidateLast);
  }

  /** Whether a node may vote for itself: not if it knows that it lacks what is committed. */
  public static boolean permitsOwn(NodeState state) {
    return decideByLog(state, state.log().last()).granted();
  }

  /**
   * Raft 5.4.1: the voter's log must not be more up to date than the candidate's. Nor may the
   * candidate lack what the voter knows to be committed, though the voter lacks it too: who would
   * win all the same would win by the vote of a member that has lost a part of its log.
   */
  private static VoteVerdict decideByLog(NodeState state, LogPosition candidateLast) {
    return candidateLast.compareTo(state.log().last()) >= 0
            && candidateLast.compareTo(state.heardCommitted()) >= 0
        ? VoteVerdict.GRANT
        : VoteVerdict.LOG_BEHIND;
  }
}
