package io.pekkoraft.cluster.membership;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.NodeId;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request to show or change the members.
 *
 * @param outcome why it was not done, a fixed word for programs; empty if it was
 * @param done {@link #NOT_DONE} if it certainly had no effect, {@link #MAY_BE_DONE}, or {@link
 *     #PARTLY_DONE}; empty if it was done
 * @param detail why it was not done, for people
 * @param index where in the log it stands; null if it does not
 * @param body what there is to show, as for JSON
 */
public record MembersResponse(
    String outcome,
    String done,
    String detail,
    @Nullable Long index,
    Map<String, ? extends @Nullable Object> body) {
  public static final String NOT_DONE = "no";
  public static final String MAY_BE_DONE = "unknown";
  public static final String PARTLY_DONE = "partly";

  private static final Set<String> TEMPORARY =
      Set.of(
          "Aborted",
          "ChangeUnderWay",
          "Indeterminate",
          "MemberFailed",
          "NewLeader",
          "NoGroup",
          "NoLeader",
          "NotCaughtUp",
          "NotLeader",
          "OtherMembers",
          "Overloaded",
          "Stopping",
          "TimedOut",
          "UnknownMember");

  /** Whether a request that has ended like this may succeed later, or at another node. */
  public static boolean isTemporary(String outcome, String done) {
    return TEMPORARY.contains(outcome) || done.equals(PARTLY_DONE);
  }

  /** What is wanted is so, or shown. */
  public static MembersResponse done(
      @Nullable Long index, Map<String, ? extends @Nullable Object> body) {
    return new MembersResponse("", "", "", index, body);
  }

  public static MembersResponse notDone(String outcome, String done, String detail) {
    return new MembersResponse(outcome, done, detail, null, Map.of());
  }

  public static MembersResponse refused(String outcome, String detail) {
    return notDone(outcome, NOT_DONE, detail);
  }

  public boolean isDone() {
    return outcome.isEmpty();
  }

  /** A change that was not done. */
  public static MembersResponse of(MembershipOutcome outcome) {
    if (!(outcome instanceof MembershipOutcome.Refused refused)) {
      return notDone(
          "Indeterminate",
          MAY_BE_DONE,
          outcome instanceof MembershipOutcome.Unknown unknown
              ? unknown.reason()
              : outcome.toString());
    }
    String why = refused.explanation();
    return switch (refused.why()) {
      case OTHER_MEMBERS -> refused("OtherMembers", why);
      case CHANGE_UNDER_WAY -> refused("ChangeUnderWay", why);
      case STILL_RUNS -> refused("StillRuns", why);
      case IMPOSSIBLE -> refused("Impossible", why);
      case NOT_CAUGHT_UP -> notDone("NotCaughtUp", PARTLY_DONE, why);
      case NO_LIVE_MAJORITY -> refused("NoLiveMajority", why);
      case NEW_LEADER -> refused("NewLeader", why);
      case NOT_ASKED -> refused("NoLeader", why);
    };
  }

  /** A transfer that was not done. */
  public static MembersResponse of(TransferOutcome outcome) {
    if (outcome instanceof TransferOutcome.NotLeader other) {
      return refused("NotLeader", leaderIs(other.leader()));
    }
    if (outcome instanceof TransferOutcome.Refused refused) {
      return refused("Refused", refused.reason());
    }
    return refused(
        "Aborted",
        outcome instanceof TransferOutcome.Aborted aborted ? aborted.reason() : outcome.toString());
  }

  /** For people who have asked a member that does not lead. */
  public static String leaderIs(@Nullable NodeId leader) {
    return leader == null ? "no leader is known" : "the leader is " + leader;
  }
}
