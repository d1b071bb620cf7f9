package io.pekkoraft.role;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.VoteVerdict;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;

/** Explains refused votes to an operator. */
@InternalApi
public final class VoteTexts {
  private VoteTexts() {}

  /** Says that a voter has refused a vote or a pre-vote, and why. */
  public static String refusal(
      NodeId voter, NodeId candidate, boolean preVote, VoteVerdict verdict) {
    String why =
        switch (verdict) {
          case GRANT -> "";
          case HOLD_OFF ->
              "%s has heard a leader, or has started, less than an election timeout ago"
                  .formatted(voter);
          case OLD_TERM -> "%s knows a newer term".formatted(voter);
          case ALREADY_VOTED -> "%s has voted for another member in that term".formatted(voter);
          case LOG_BEHIND -> "the log of %s lacks entries that %s has".formatted(candidate, voter);
        };
    return "%s %s for %s: %s"
        .formatted(voter, preVote ? "would not vote" : "did not vote", candidate, why);
  }

  /** Returns the refusals as text for appending to a sentence, each preceded by a semicolon. */
  static String refusals(Map<NodeId, VoteVerdict> refused, NodeId candidate, boolean preVote) {
    return refused.entrySet().stream()
        .map(one -> "; " + refusal(one.getKey(), candidate, preVote, one.getValue()))
        .collect(Collectors.joining());
  }
}
