package io.pekkoraft.observe;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats parts of a member's status as text for operators. */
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

  /**
   * Returns a line for each of the other members, which describes its replication progress. A
   * further line is added if all members support the next version of the state machine but that
   * version is not in force yet.
   */
  public static List<String> members(RaftStatus status) {
    Stream<String> others =
        status.progress().stream()
            .filter(progress -> !progress.member().equals(status.node()))
            .map(progress ->
                progress.member()
                    + " "
                    + describeProgress(progress, status.lag(progress.member()).isPresent())
                    + heldBackVersion(status, progress));
    return Stream.concat(others, unusedVersion(status)).toList();
  }

  private static Stream<String> unusedVersion(RaftStatus status) {
    int next = Math.max(1, status.version()) + 1;
    boolean allSupportIt =
        !status.progress().isEmpty()
            && status.progress().stream()
                .filter(member -> !status.configuration().isWitness(member.member()))
                .allMatch(member -> member.answers() && member.version() >= next);
    return allSupportIt && status.stopped() == null
        ? Stream.of(
            "all members support version "
                + next
                + " of the state machine, but it is not in force yet. If this lasts, check whether"
                + " pekko-raft.without-features holds it back")
        : Stream.empty();
  }

  /**
   * Returns a note if the given member keeps the next version of the state machine from taking
   * effect. Otherwise returns an empty string.
   */
  private static String heldBackVersion(RaftStatus status, MemberProgress member) {
    int next = Math.max(1, status.version()) + 1;
    boolean leaderKnowsIt =
        status.progress().stream()
            .anyMatch(own -> own.member().equals(status.node()) && own.version() >= next);
    if (!leaderKnowsIt
        || status.configuration().isWitness(member.member())
        || (member.answers() && member.version() >= next)) {
      return "";
    }
    return "; version "
        + next
        + " of the state machine cannot take effect until this member is "
        + (member.answers() ? "upgraded" : "back or removed");
  }

  private static String describeProgress(MemberProgress progress, boolean lagIsKnown) {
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
            + " KiB remain";
  }
}
