package io.pekkoraft.host;

import io.pekkoraft.machine.CheckedState;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Has a {@link CheckedState} checked soon after it has changed. A check holds up commands, so a
 * pause of a thousand times its length follows it. The pause is cut to less than a minute, unless
 * the checks would then take more than a hundredth of the time.
 */
final class CheckSchedule {
  private static final long LEAST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MOST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(50);
  private static final long LONG_CHECK_NANOS = MOST_PAUSE_NANOS / 100;
  private static final int PAUSE_FACTOR = 1000;

  private final CheckedState state;
  private final LongSupplier monotonicNanos;
  private volatile long dueNanos;
  private volatile boolean isUnderWay;
  private long tookNanos;

  CheckSchedule(CheckedState state, LongSupplier monotonicNanos) {
    this.state = state;
    this.monotonicNanos = monotonicNanos;
    this.dueNanos = monotonicNanos.getAsLong();
  }

  /** Returns true if the caller has to have the state machine's actor call {@link #run}. */
  boolean begins() {
    if (isUnderWay || !state.needsCheck() || monotonicNanos.getAsLong() - dueNanos < 0) {
      return false;
    }
    isUnderWay = true;
    return true;
  }

  void run() {
    long beganNanos = monotonicNanos.getAsLong();
    state.check();
    long now = monotonicNanos.getAsLong();
    // One slow check says little: it may have loaded classes, or met a pause of the process.
    long usualNanos = Math.min(tookNanos, now - beganNanos);
    tookNanos = now - beganNanos;
    long pauseNanos = Math.max(LEAST_PAUSE_NANOS, PAUSE_FACTOR * usualNanos);
    dueNanos =
        now + (usualNanos > LONG_CHECK_NANOS ? pauseNanos : Math.min(pauseNanos, MOST_PAUSE_NANOS));
    isUnderWay = false;
  }

  boolean isAwaited() {
    return state.needsCheck();
  }

  String finding() {
    return state.finding();
  }
}
