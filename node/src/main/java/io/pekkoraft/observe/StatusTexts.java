package io.pekkoraft.observe;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.VoteVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** What a member knows, said to people who do not know the protocol by heart. */
public final class StatusTexts {
  private StatusTexts() {}

  public static String duration(Duration time) {
    long seconds = time.toSeconds();
    return seconds >= 120
        ? seconds / 60 + " min"
        : seconds >= 10
            ? seconds + " s"
            : String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
  }

  /** A vote that was not given. */
  static String refusal(NodeId voter, NodeId candidate, boolean preVote, VoteVerdict verdict) {
    String why =
        switch (verdict) {
          case GRANT -> "";
          case HOLD_OFF ->
              "%s has heard a leader, or has started, less than an election timeout ago"
                  .formatted(voter);
          case OLD_TERM -> "%s knows a newer term".formatted(voter);
          case ALREADY_VOTED -> "%s has voted for another one in that term".formatted(voter);
          case LOG_BEHIND -> "the log of %s lacks entries that %s has".formatted(candidate, voter);
        };
    return "%s %s for %s: %s"
        .formatted(voter, preVote ? "would not vote" : "did not vote", candidate, why);
  }

  /** What each of the other members waits for. */
  public static List<String> members(RaftStatus status) {
    return status.progress().stream()
        .filter(progress -> !progress.member().equals(status.node()))
        .map(
            progress ->
                progress.member()
                    + " "
                    + needs(progress, status.lag(progress.member()).isPresent()))
        .toList();
  }

  private static String needs(MemberProgress progress, boolean lagIsKnown) {
    if (!lagIsKnown) {
      return progress.answers()
          ? "answers, and its lag is not known yet"
          : "has not answered for " + duration(progress.silence()) + ", and its lag is unknown";
    }
    String lacks =
        progress.lacks() == 0
            ? "has all of the log"
            : "lacks " + progress.lacks() + (progress.lacks() == 1 ? " entry" : " entries");
    if (!progress.answers()) {
      return "has not answered for " + duration(progress.silence()) + ", and " + lacks;
    }
    return progress.snapshotBytes() == 0
        ? lacks
        : lacks
            + ", and is being sent a snapshot: "
            + ((progress.snapshotBytes() + 1023) >> 10)
            + " KiB are to come";
  }
}
