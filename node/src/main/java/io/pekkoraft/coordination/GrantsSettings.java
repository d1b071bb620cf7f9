package io.pekkoraft.coordination;

import io.pekkoraft.rules.ClockDrift;
import org.apache.pekko.annotation.InternalApi;

/**
 * The settings of {@link Grants}, the leader's side of the protocol.
 *
 * @param pingIntervalNanos the time between a session's pings
 * @param handlerGraceNanos the real time allowed for a running message handler to finish after its
 *     lease has expired
 * @param rebalanceAfterNanos how long names may be spread unevenly before one is moved
 */
@InternalApi
public record GrantsSettings(
    long electionTimeoutNanos,
    double driftBound,
    long pingIntervalNanos,
    long handlerGraceNanos,
    long rebalanceAfterNanos) {

  /** Returns the handler grace, lengthened to allow for a leader's clock that runs fast. */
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

  /** How long a session may use a lease after its ping, on its own clock. */
  long validNanos(long timeToLiveNanos) {
    return ClockDrift.atLeastNanos(timeToLiveNanos, driftBound);
  }
}
