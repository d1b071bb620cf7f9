package io.pekkoraft.cluster.membership;

/** The reason why a membership request or a leadership transfer has failed. */
public enum Cause {
  ABORTED("Aborted"),
  CHANGE_UNDER_WAY("ChangeUnderWay"),
  IMPOSSIBLE("Impossible"),
  INDETERMINATE("Indeterminate"),
  MALFORMED("Malformed"),
  NEW_LEADER("NewLeader"),
  NO_GROUP("NoGroup"),
  NO_LEADER("NoLeader"),
  NO_LIVE_MAJORITY("NoLiveMajority"),
  NOT_CAUGHT_UP("NotCaughtUp"),
  NOT_FOUND("NotFound"),
  NOT_LEADER("NotLeader"),
  OTHER_MEMBERS("OtherMembers"),
  REFUSED("Refused"),
  STILL_RUNS("StillRuns"),
  UNKNOWN_MEMBER("UnknownMember");

  private final String word;

  Cause(String word) {
    this.word = word;
  }

  /**
   * Returns the value of the JSON field {@code outcome}. These values must stay the same in all
   * releases.
   */
  public String word() {
    return word;
  }

  /**
   * Returns the value of the JSON field {@code done}, which says whether the request took effect.
   * These values must stay the same in all releases.
   */
  public String done() {
    return switch (this) {
      case INDETERMINATE -> MembersResponse.MAY_BE_DONE;
      case NOT_CAUGHT_UP -> MembersResponse.PARTLY_DONE;
      default -> MembersResponse.NOT_DONE;
    };
  }

  /** Returns whether the request may succeed later, or at another node. */
  public boolean isTemporary() {
    return switch (this) {
      case IMPOSSIBLE, MALFORMED, NO_LIVE_MAJORITY, NOT_FOUND, REFUSED, STILL_RUNS -> false;
      default -> true;
    };
  }
}
