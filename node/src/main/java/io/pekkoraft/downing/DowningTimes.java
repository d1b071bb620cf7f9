package io.pekkoraft.downing;

import io.pekkoraft.rules.ClockDrift;

/**
 * The durations of the protocol, in nanoseconds. {@code reference.conf} explains them.
 *
 * @param electionNanos the election timeout, which is longer than any lease that this member grants
 */
public record DowningTimes(
    long electionNanos,
    long handlerGraceNanos,
    long stopAfterNanos,
    long healWithinNanos,
    double driftBound) {

  /** The handler grace on the arbiter's clock, which may be fast. */
  long graceNanos() {
    return ClockDrift.onFastClockNanos(handlerGraceNanos, driftBound);
  }

  /** How long a node stays paused before it stops, on its own clock, which may be slow. */
  long pauseNanos() {
    return ClockDrift.atLeastNanos(stopAfterNanos, driftBound);
  }

  /** How long the arbiter waits after the end of a node's lease. */
  long windDownNanos() {
    return stopAfterNanos + graceNanos();
  }

  /** How long nodes have to report after an outage. */
  long reconnectNanos() {
    return windDownNanos() + healWithinNanos;
  }

  /** How long after the grant of a lease its holder has certainly stopped, without a renewal. */
  long leaseAndWindDownNanos() {
    return electionNanos + windDownNanos();
  }
}
