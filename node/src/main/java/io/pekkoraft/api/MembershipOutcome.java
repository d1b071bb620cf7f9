package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.Configuration;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * How a change of a group's members ended. Most callers need only {@link #isDone} and {@link
 * #mayBeDone}.
 *
 * <p>After any outcome it is safe to repeat the request with the same two configurations. The group
 * continues from the point that it has reached.
 */
@StableApi
@DoNotInherit
public interface MembershipOutcome {

  /** Returns whether the group now has the members that were asked for. */
  default boolean isDone() {
    return this instanceof Changed;
  }

  /**
   * Returns whether the change was made or may still be made, wholly or in part. If this is false,
   * the voters are the same as before; see {@link Refused}.
   */
  default boolean mayBeDone() {
    return !(this instanceof Refused);
  }

  /**
   * The group has the members that were asked for, and a majority has stored that change.
   *
   * @param index the position of the change in the log; 0 if the group was formed with these
   *     members
   */
  record Changed(long index, Configuration members) implements MembershipOutcome {}

  /**
   * The voters are the same as before. New members may have been admitted as learners, which
   * receive the log but do not vote. They continue to catch up.
   *
   * @param explanation the details, for people to read
   */
  record Refused(Refusal why, String explanation) implements MembershipOutcome {}

  /**
   * The change may have been made, may be made later, or may never be made. It may also be made in
   * part: a voter that is to be replaced may have been removed already. The status of any member
   * lists the current members.
   */
  record Unknown(String reason) implements MembershipOutcome {}

  /** Why a change was refused. Later versions may add reasons. */
  enum Refusal {
    /** The current members are not the expected ones, because somebody else has changed them. */
    OTHER_MEMBERS,
    /** Another change has not finished yet. */
    CHANGE_UNDER_WAY,
    /**
     * In the old or the new configuration, fewer than a majority of the voters are answering and
     * storing log entries.
     */
    NO_LIVE_MAJORITY,
    /** The new members did not catch up with the log in time. */
    NOT_CAUGHT_UP,
    /** The leader was elected so recently that it does not know yet what is committed. */
    NEW_LEADER,
    /** A new member has the name of a member that is still running. */
    STILL_RUNS,
    /** The requested change is invalid, for example because it would leave too many witnesses. */
    IMPOSSIBLE,
    /** There was no leader to make the change, or the leader was too busy. */
    NOT_ASKED
  }
}
