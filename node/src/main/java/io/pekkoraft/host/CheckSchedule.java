package io.pekkoraft.host;

import io.pekkoraft.machine.CheckedState;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Schedules the check that a {@link CheckedState} survives being written to a snapshot and read
 * back. The check runs soon after the state has changed. The state may be mutable, so no command
 * can be applied during a check. To limit that cost, each check is followed by a pause that is
 * 1,000 times as long as the check. The pause is capped at 50 seconds, but the cap is ignored if a
 * check takes more than half a second.
 */
final class CheckSchedule {
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(50);
  private static final long LONG_CHECK_NANOS = MAX_PAUSE_NANOS / 100;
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

  /**
   * Returns true if a check is due. The caller must then ask the state machine's actor to call
   * {@link #run}.
   */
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
    // Ignore a single slow check: class loading or a process pause may have delayed it.
    long usualNanos = Math.min(tookNanos, now - beganNanos);
    tookNanos = now - beganNanos;
    long pauseNanos = Math.max(MIN_PAUSE_NANOS, PAUSE_FACTOR * usualNanos);
    dueNanos =
        now + (usualNanos > LONG_CHECK_NANOS ? pauseNanos : Math.min(pauseNanos, MAX_PAUSE_NANOS));
    isUnderWay = false;
  }

  boolean isAwaited() {
    return state.needsCheck();
  }

  CheckedState.Finding finding() {
    return state.finding();
  }
}
