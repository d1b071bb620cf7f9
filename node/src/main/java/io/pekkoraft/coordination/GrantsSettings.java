package io.pekkoraft.coordination;

import io.pekkoraft.rules.ClockDrift;
import org.apache.pekko.annotation.InternalApi;

/**
 * The settings of {@link Grants}, with which the leader of the coordination group grants singletons
 * and leases to sessions. A session is one run of a process, and pings the leader regularly.
 *
 * @param pingIntervalNanos the time between a session's pings
 * @param handlerGraceNanos the real time that a singleton's running message handler gets to finish
 *     after the singleton's lease has expired
 * @param rebalanceAfterNanos how long singletons may be spread unevenly over the sessions before
 *     one is moved
 */
@InternalApi
public record GrantsSettings(
    long electionTimeoutNanos,
    double driftBound,
    long pingIntervalNanos,
    long handlerGraceNanos,
    long rebalanceAfterNanos) {

  /** Returns {@link #handlerGraceNanos}, lengthened in case the leader's clock runs fast. */
  long graceNanos() {
    return ClockDrift.onFastClockNanos(handlerGraceNanos, driftBound);
  }

  /**
   * Returns how long a new leader waits for the first ping of a session before it treats the
   * session as silent.
   */
  long attachNanos() {
    return Math.max(3 * pingIntervalNanos, handlerGraceNanos);
  }

  /** Returns how long after its last ping a session can still receive new grants. */
  long liveNanos() {
    return Math.min(6 * pingIntervalNanos, electionTimeoutNanos);
  }

  /**
   * Returns how long after sending a ping a session may use a lease, measured on the session's
   * clock.
   */
  long validNanos(long timeToLiveNanos) {
    return ClockDrift.atLeastNanos(timeToLiveNanos, driftBound);
  }
}
