package io.pekkoraft.cluster.membership;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.NodeId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request to show or change the members.
 *
 * @param cause the reason for a failure; null on success
 * @param detail a human-readable explanation of the failure
 * @param index the log index of the change; null if there is none
 * @param body the data to display, in a form that can be written as JSON
 */
public record MembersResponse(
    @Nullable Cause cause,
    String detail,
    @Nullable Long index,
    Map<String, ? extends @Nullable Object> body) {
  public static final String NOT_DONE = "no";
  public static final String MAY_BE_DONE = "unknown";
  public static final String PARTLY_DONE = "partly";

  /** Returns a successful response. */
  public static MembersResponse done(
      @Nullable Long index, Map<String, ? extends @Nullable Object> body) {
    return new MembersResponse(null, "", index, body);
  }

  public static MembersResponse notDone(Cause cause, String detail) {
    return new MembersResponse(cause, detail, null, Map.of());
  }

  /** Returns the response for an unsuccessful membership change. */
  public static MembersResponse of(MembershipOutcome outcome) {
    if (!(outcome instanceof MembershipOutcome.Refused refused)) {
      return notDone(
          Cause.INDETERMINATE,
          outcome instanceof MembershipOutcome.Unknown unknown
              ? unknown.reason()
              : outcome.toString());
    }
    String why = refused.explanation();
    return switch (refused.why()) {
      case OTHER_MEMBERS -> notDone(Cause.OTHER_MEMBERS, why);
      case CHANGE_UNDER_WAY -> notDone(Cause.CHANGE_UNDER_WAY, why);
      case STILL_RUNS -> notDone(Cause.STILL_RUNS, why);
      case IMPOSSIBLE -> notDone(Cause.IMPOSSIBLE, why);
      case NOT_CAUGHT_UP -> notDone(Cause.NOT_CAUGHT_UP, why);
      case NO_LIVE_MAJORITY -> notDone(Cause.NO_LIVE_MAJORITY, why);
      case NEW_LEADER -> notDone(Cause.NEW_LEADER, why);
      case NOT_ASKED -> notDone(Cause.NO_LEADER, why);
    };
  }

  /** Returns the response for an unsuccessful leadership transfer. */
  public static MembersResponse of(TransferOutcome outcome) {
    if (outcome instanceof TransferOutcome.NotLeader other) {
      return notDone(Cause.NOT_LEADER, leaderIs(other.leader()));
    }
    if (outcome instanceof TransferOutcome.Refused refused) {
      return notDone(Cause.REFUSED, refused.reason());
    }
    return notDone(
        Cause.ABORTED,
        outcome instanceof TransferOutcome.Aborted aborted ? aborted.reason() : outcome.toString());
  }

  /** Returns the message for a request that was sent to a member other than the leader. */
  public static String leaderIs(@Nullable NodeId leader) {
    return leader == null ? "no leader is known" : "the leader is " + leader;
  }
}
