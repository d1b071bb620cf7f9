package io.pekkoraft.rules;

import org.apache.pekko.annotation.InternalApi;

/**
 * For how long a leader may act on its own after a majority acknowledged it (thesis 6.4.1), counted
 * from the send time of the acknowledged message. Within it no other leader can have committed
 * anything, if all clocks run within the drift bound.
 */
@InternalApi
public final class LeaderLease {
  private LeaderLease() {}

  /** H (1 - d) / (1 + d): the voter's clock may be fast and the leader's slow. */
  public static long durationNanos(long stickyNanos, double driftBound) {
    return ClockDrift.atLeastNanos(stickyNanos, driftBound);
  }

  /**
   * What an acknowledgement proves for a leader that counts on all voters being sticky for its own
   * election timeout: of a voter that promises less it counts as sent earlier, by the difference.
   *
   * @return when that was sent, so to speak, which the voter acknowledged
   */
  public static long provenNanos(
      long sentNanos, long promisedNanos, long electionTimeoutNanos, double driftBound) {
    long missing =
        durationNanos(electionTimeoutNanos, driftBound) - durationNanos(promisedNanos, driftBound);
    return sentNanos - Math.max(0, missing);
  }

  public static boolean holds(long quorumSentNanos, long nowNanos, long durationNanos) {
    return nowNanos - quorumSentNanos < durationNanos;
  }
}
