package io.pekkoraft.rules;

import org.apache.pekko.annotation.InternalApi;

/**
 * Converts durations between clocks that each run fast or slow by at most a fraction d, which is
 * called the drift bound. Leader leases, bounded reads, locks and singleton leases all rest on this
 * arithmetic.
 */
@InternalApi
public final class ClockDrift {
  private ClockDrift() {}

  /**
   * Returns the minimum time that one clock measures while another measures {@code nanos}. The
   * first may be slow and the second fast, which gives the factor (1 - d) / (1 + d).
   */
  public static long atLeastNanos(long nanos, double bound) {
    return (long) (nanos * (1 - bound) / (1 + bound));
  }

  /**
   * Returns the maximum time that one clock measures while another measures {@code nanos}, rounded
   * up.
   */
  public static long atMostNanos(long nanos, double bound) {
    return (long) Math.ceil(nanos * (1 + bound) / (1 - bound));
  }

  /**
   * Returns the time that the fastest permitted clock measures during {@code nanos} of real time.
   */
  public static long onFastClockNanos(long nanos, double bound) {
    return nanos + (long) (nanos * bound);
  }
}
