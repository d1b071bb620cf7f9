package io.pekkoraft.api;

import io.pekkoraft.log.Configuration;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * How a change of the members ended. Others may come.
 *
 * <p>Whatever it is, the same may be asked again, with the same two configurations: the group goes
 * on from where it is.
 */
@DoNotInherit
public interface MembershipOutcome {

  /**
   * The members are those that were wanted, and that is committed.
   *
   * @param index the entry of the log that says so; 0 if the group was formed with them
   */
  record Changed(long index, Configuration members) implements MembershipOutcome {}

  /**
   * Nobody votes who did not before, and all do that did. Newcomers may have been admitted as
   * learners, and go on catching up.
   *
   * @param explanation for people
   */
  record Refused(Refusal why, String explanation) implements MembershipOutcome {}

  /**
   * The change may be done now, later or never, or it is done in part: a voter that is to be
   * replaced may have been removed already. The status of any member says who the members are.
   */
  record Unknown(String reason) implements MembershipOutcome {}

  /** Why the members do not change. Others may come. */
  enum Refusal {
    /** The present members are not those that were expected: somebody else has changed them. */
    OTHER_MEMBERS,
    /** Another change is not finished. */
    CHANGE_UNDER_WAY,
    /** Of the old voters or the new ones, no majority answers and stores the log. */
    NO_LIVE_MAJORITY,
    /** Newcomers have not caught up in time. */
    NOT_CAUGHT_UP,
    /** The leader is too new to know what is committed. */
    NEW_LEADER,
    /** A newcomer has the name of a member that runs. */
    STILL_RUNS,
    /** No group can have these members. */
    IMPOSSIBLE,
    /** No leader was there to do it, or it was too busy. */
    NOT_ASKED
  }
}
