package io.pekkoraft.singleton;

import java.util.concurrent.TimeUnit;

/**
 * The time for which one instance has waited for restarts by its supervisor. It is added up,
 * because a failing instance may run briefly after each restart.
 *
 * @param sinceNanos when the instance began to wait, or was restarted
 * @param earlierNanos the sum of the waits before that
 */
record BackOffTime(boolean isWaiting, long sinceNanos, long earlierNanos) {
  static final BackOffTime NONE = new BackOffTime(false, 0, 0);

  /**
   * An instance that has run for so long works again, and its earlier waits are forgotten. Pekko
   * Persistence takes half that time to give up a recovery.
   */
  private static final long RECOVERED_NANOS = TimeUnit.MINUTES.toNanos(1);

  BackOffTime changed(boolean waits, long nowNanos) {
    return new BackOffTime(waits, nowNanos, nanosAt(nowNanos));
  }

  long nanosAt(long nowNanos) {
    long lastedNanos = nowNanos - sinceNanos;
    if (isWaiting) {
      return earlierNanos + lastedNanos;
    }
    return lastedNanos < RECOVERED_NANOS ? earlierNanos : 0;
  }
}
