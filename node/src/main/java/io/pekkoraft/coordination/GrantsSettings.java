package io.pekkoraft.coordination;

import io.pekkoraft.rules.ClockDrift;
import org.apache.pekko.annotation.InternalApi;

/**
 * The settings of {@link Grants}, the leader's side of the protocol.
 *
 * @param electionTimeoutNanos of this member
 * @param driftBound of the group
 * @param pingIntervalNanos how often sessions speak
 * @param handlerGraceNanos a handler that was begun while the lease was valid is over by then, in
 *     true time
 * @param rebalanceAfterNanos how long names may be spread unevenly before one is moved
 */
@InternalApi
public record GrantsSettings(
    long electionTimeoutNanos,
    double driftBound,
    long pingIntervalNanos,
    long handlerGraceNanos,
    long rebalanceAfterNanos) {

  /** The handler grace on a leader's clock, which may be fast. */
  long graceNanos() {
    return ClockDrift.onFastClockNanos(handlerGraceNanos, driftBound);
  }

  /** How long a new leader waits for the sessions to find it before their silence counts. */
  long attachNanos() {
    return Math.max(3 * pingIntervalNanos, handlerGraceNanos);
  }

  /** A session that was not heard for so long is given nothing. */
  long liveNanos() {
    return Math.min(6 * pingIntervalNanos, electionTimeoutNanos);
  }

  /** How long a session may use a lease after its ping, on its own clock. */
  long validNanos(long timeToLiveNanos) {
    return ClockDrift.atLeastNanos(timeToLiveNanos, driftBound);
  }
}
