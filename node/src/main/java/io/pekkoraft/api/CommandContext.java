package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.time.Duration;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;

/**
 * Gives a state machine information about the current log entry, and lets it start timers and
 * request side effects. The values are the same on all members. A context is valid only during the
 * call that receives it, and only on that thread.
 */
@StableApi
@DoNotInherit
public interface CommandContext {

  /** Returns the index of the entry in the log. Indexes grow, but not always by one. */
  long index();

  /** Returns the term of the leader that appended the entry. */
  long term();

  /**
   * Returns the <em>log time</em>, a clock that the leaders advance by adding timestamps to log
   * entries. It starts when the group first needs a timestamp, never goes back, and stands still
   * while there is no leader. It is not the time of day.
   *
   * <p>A command has a timestamp of its own only if {@link StateMachine#usesTime} returns true.
   * Otherwise the command sees the time of the latest entry that has a timestamp.
   */
  Duration time();

  /** Returns the active version of the state machine; see {@link StateMachine#useVersion}. */
  int version();

  /**
   * Returns the {@link RaftSession#id id} of the session through which the command was proposed, or
   * 0 if it was proposed without a session.
   */
  long session();

  /**
   * Starts a timer that calls {@link StateMachine#timer} once, when log time has advanced by {@code
   * after}. The timer fires at the same log entry on all members. It never fires early, and never
   * during this call. It replaces a timer of the same name.
   *
   * @param name the name of the timer, at most 255 bytes in UTF-8
   * @throws IllegalArgumentException if the name is too long
   * @throws IllegalStateException if 100,000 timers are running. You may catch it, as described for
   *     {@link #effect}
   */
  void startTimer(String name, Duration after);

  /** Cancels the timer with this name. Does nothing if there is no such timer. */
  void cancelTimer(String name);

  /**
   * Requests a side effect, such as sending a mail. The leader performs it by calling {@link
   * StateMachine#carryOut}.
   *
   * @param content a description of the effect, in a format of your choice
   * @throws IllegalStateException if the pending effects have reached their limit of 10,000 effects
   *     or 16 MiB. Catch it if you want to refuse the command. If it escapes from the state
   *     machine, each member applies its log again from its last snapshot, and the group has no
   *     limits on effects and timers from then on
   */
  void effect(byte[] content);

  /**
   * Returns whether a {@link TypedStateMachine} has to pass over this command if it cannot decode
   * it, as release 0.6.0 does. The call also asks the leader to end that rule.
   */
  @InternalApi
  default boolean passesOverUnreadable() {
    return false;
  }
}
