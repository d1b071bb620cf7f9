package io.pekkoraft.client;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Finds out when a session that the library has opened for itself is no longer used. Its owner then
 * closes it, since each keep-alive is a write that wakes a sleeping group, and opens another for
 * the next command. Nothing can take effect twice because of that: an idle session has no command
 * that would be sent again. Guarded by the owner's lock.
 */
final class IdleCheck {
  private boolean wasUsed = true;

  /**
   * Runs a check as often as the session sends keep-alives.
   *
   * @param closeIfIdle returns whether the session is closed now, which ends the checks
   */
  static void repeat(ClientScheduler scheduler, Duration timeToLive, BooleanSupplier closeIfIdle) {
    scheduler.schedule(
        timeToLive.dividedBy(ClientSession.KEEP_ALIVES),
        () -> {
          if (!closeIfIdle.getAsBoolean()) {
            repeat(scheduler, timeToLive, closeIfIdle);
          }
        });
  }

  /** The session has got a command. */
  void used() {
    wasUsed = true;
  }

  /** Whether the session has had no unanswered command since the previous check. */
  boolean isIdle(boolean hasUnanswered) {
    boolean isIdle = !wasUsed && !hasUnanswered;
    wasUsed = hasUnanswered;
    return isIdle;
  }
}
