package io.pekkoraft.replicated;

import java.util.concurrent.TimeUnit;

/** Limits the share of the time that the digests of a {@link StateWatch} take. */
final class DigestBudget {
  /** The longest quiet period whose share can be saved up for a burst of digests. */
  private static final long SAVED_NANOS = TimeUnit.SECONDS.toNanos(4);

  /**
   * The factor is at least the digest's time in this unit. A long digest delays a request
   * noticeably, so it must be rarer.
   */
  private static final long FACTOR_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

  private static final long MOST_FACTOR = 1000;

  private final long leastFactor;
  private long dueNanos;
  private long tookNanos;

  /**
   * @param leastFactor a digest uses up at least this multiple of the time that it takes
   */
  DigestBudget(long leastFactor, long nowNanos) {
    this.leastFactor = leastFactor;
    dueNanos = nowNanos - SAVED_NANOS;
  }

  boolean hasTimeAt(long nowNanos) {
    return nowNanos - dueNanos >= 0;
  }

  void spend(long beganNanos, long nanos) {
    // Ignore a single slow digest: class loading or a process pause may have delayed it.
    long usualNanos = Math.min(tookNanos, nanos);
    tookNanos = nanos;
    long earliestNanos = beganNanos - SAVED_NANOS;
    long factor = Math.clamp(usualNanos / FACTOR_NANOS, leastFactor, MOST_FACTOR);
    dueNanos = (dueNanos - earliestNanos < 0 ? earliestNanos : dueNanos) + factor * usualNanos;
  }
}
