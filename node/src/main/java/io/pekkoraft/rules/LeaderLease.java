package io.pekkoraft.rules;

import org.apache.pekko.annotation.InternalApi;

/**
 * Calculates the leader's lease (thesis 6.4.1). The lease starts at the send time of a message that
 * a majority has acknowledged. While the lease lasts, no other leader can have committed anything,
 * provided that all clocks stay within the drift bound ({@code pekko-raft.clock-drift-bound}). So a
 * clock must keep running while its process or virtual machine is paused.
 */
@InternalApi
public final class LeaderLease {
  private LeaderLease() {}

  /**
   * Returns the length of the lease. It is the time for which a voter refuses other candidates,
   * shortened because the voter's clock may be fast and the leader's slow.
   */
  public static long durationNanos(long stickyNanos, double driftBound) {
    return ClockDrift.atLeastNanos(stickyNanos, driftBound);
  }

  /**
   * Returns the start of the lease that an acknowledgement proves. That is normally the send time
   * of the acknowledged message. The lease's length assumes that a voter refuses other candidates
   * for the leader's election timeout. If the voter promises a shorter time, the lease starts
   * earlier by the difference.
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
