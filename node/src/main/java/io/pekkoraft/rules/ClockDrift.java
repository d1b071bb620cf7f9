package io.pekkoraft.rules;

import org.apache.pekko.annotation.InternalApi;

/**
 * Converts durations between clocks that each run fast or slow by at most the drift bound d. Leader
 * leases, bounded reads, locks and singleton leases all rest on this arithmetic.
 */
@InternalApi
public final class ClockDrift {
  private ClockDrift() {}

  /**
   * How long one clock counts at least while another counts {@code nanos}: the one may be slow and
   * the other fast, which gives the factor (1 - d) / (1 + d).
   */
  public static long atLeastNanos(long nanos, double bound) {
    return (long) (nanos * (1 - bound) / (1 + bound));
  }

  /** How long one clock counts at most while another counts {@code nanos}; rounded up. */
  public static long atMostNanos(long nanos, double bound) {
    return (long) Math.ceil(nanos * (1 + bound) / (1 - bound));
  }

  /** How long a clock that is as fast as it may be counts during {@code nanos} of true time. */
  public static long onFastClockNanos(long nanos, double bound) {
    return nanos + (long) (nanos * bound);
  }
}
