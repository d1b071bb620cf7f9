package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import java.time.Duration;
import java.time.Instant;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * Gives a command handler the time, and lets it start timers and request effects. A handler gets it
 * as its third parameter:
 *
 * <pre>{@code
 * .onCommand(Reserve.class, (seats, reserve, context) -> {
 *   context.startTimer(reserve.seat(), Duration.ofMinutes(15), new Expire(reserve.seat()));
 *   context.effect(new SendMail(reserve.customer()));
 *   return Update.done(seats.reserved(reserve.seat(), context.now()));
 * })
 * }</pre>
 *
 * <p>The timers and effects count only if the handler neither refuses the command nor throws. They
 * are then a part of the replicated state, and survive restarts, failovers and backups. A context
 * is valid only until its handler returns.
 */
@StableApi
@DoNotInherit
public interface HandlerContext {

  /**
   * Returns the time at which the leader accepted the command. It is the same on all members and in
   * every replay, and never goes back. It follows the clocks of a majority of the voters, so one
   * wrong clock among three does not move it. A restore or a recovery sets it anew, by the clock of
   * the restored member, unless two nodes that join it at once agree on another time.
   */
  Instant now();

  /**
   * Returns a number that is greater than that of every earlier command, such as a fencing token
   * for a claim. Unlike a counter in the state, it also grows across a restore, unless the time was
   * ahead before the restore, or is behind after it.
   */
  long token();

  /**
   * Has the group apply a command once, when the duration has passed. The timer replaces one of the
   * same name, and the reply to its command is dropped. It is never early, whatever the clocks say.
   * Time without a leader does not count, so it can be late after a failover.
   *
   * @throws IllegalArgumentException if the command has no serializer or no handler in the version
   *     that is in force
   */
  void startTimer(String name, Duration after, Command<?> command);

  /**
   * Like {@link #startTimer}, but the command is applied as soon as {@link #now} has reached the
   * given time. If the group is down then, that is right after its start.
   */
  void startTimerAt(String name, Instant time, Command<?> command);

  /** Cancels the timer with this name, if there is one. Its command is then never applied. */
  void cancelTimer(String name);

  /**
   * Asks for something to be done outside the state, such as sending a mail. After the command is
   * committed, the leader passes the effect to its {@linkplain Handlers#onEffect handler}, at least
   * once.
   *
   * @throws IllegalArgumentException if the effect has no serializer, or no handler in the version
   *     that is in force
   */
  void effect(Object effect);
}
