package io.pekkoraft.downing;

import io.pekkoraft.rules.ClockDrift;

/**
 * The durations of the protocol, in nanoseconds. {@code reference.conf} explains them.
 *
 * <p>When a node's lease has ended, the arbiter waits before it expels the node. During the
 * <em>short wait</em> the node closes its <em>gate</em>, which stops message delivery to its
 * entities and singletons. Their handlers therefore never overlap with those of their replacements
 * on other nodes. The <em>long wait</em> also lets a running node stop all its other work.
 *
 * <p>Nodes use the shorter timeouts of release 0.3.0 while a member of that release is present.
 * That member could become the arbiter, and would wait only for those timeouts.
 *
 * @param electionNanos the election timeout, which is longer than any lease that this member grants
 * @param olderStopAfterNanos the value of {@code stop-after} in release 0.3.0 with the same
 *     configuration
 */
public record DowningTimes(
    long electionNanos,
    long handlerGraceNanos,
    long stopAfterNanos,
    long olderStopAfterNanos,
    long healWithinNanos,
    double driftBound) {
  private static final long SECOND = 1_000_000_000;

  /** The default of {@code stop-after} in 0.3.0, and the longest time that the gate stays open. */
  public static final long SHORT_NANOS = SECOND;

  /** The Split Brain Resolver ends a node that is cut off after about this time. */
  static final long RESOLVER_ENDS_NANOS = 25 * SECOND;

  /** The resolver waits this long before it decides, and again before it moves the work. */
  static final long RESOLVER_MARGIN_NANOS = 20 * SECOND;

  /**
   * The longest time that a node waits for a lease during a coordinated shutdown. It is well below
   * the 10 s that the shutdown allows for the handover of shards.
   */
  static final long PAUSE_IN_SHUTDOWN_NANOS = 3 * SECOND;

  /** The times that an arbiter of 0.3.0 relies on. */
  DowningTimes older() {
    return new DowningTimes(
        electionNanos,
        handlerGraceNanos,
        olderStopAfterNanos,
        olderStopAfterNanos,
        healWithinNanos,
        driftBound);
  }

  // --- on the node's clock, which may be slow

  /** How long the gate stays open after the end of the lease. */
  long openNanos() {
    return ClockDrift.atLeastNanos(Math.min(stopAfterNanos, SHORT_NANOS), driftBound);
  }

  /** How long after the end of its lease a node gives up, and stops its work. */
  long giveUpNanos() {
    return Math.min(
        ClockDrift.atLeastNanos(stopAfterNanos, driftBound),
        Math.max(RESOLVER_ENDS_NANOS, stopAfterNanos - RESOLVER_MARGIN_NANOS));
  }

  /** How long actors may take to handle their stop messages. */
  long stoppingNanos() {
    return stopAfterNanos / 10;
  }

  /**
   * How long a node that has left may keep working after its removal. With the default settings
   * this is the resolver's margin, and it grows in proportion with {@code stop-after}.
   */
  long removalMarginNanos() {
    return Math.min(stopAfterNanos, Math.max(RESOLVER_MARGIN_NANOS, stopAfterNanos / 9 * 4));
  }

  // --- on the arbiter's clock, which may be fast

  long graceNanos() {
    return ClockDrift.onFastClockNanos(handlerGraceNanos, driftBound);
  }

  /**
   * Returns the time after the end of a lease by which the gate has closed and the handler grace
   * has passed.
   */
  long shortWaitNanos() {
    return Math.min(stopAfterNanos, SHORT_NANOS) + graceNanos();
  }

  /** Returns the time after the end of a lease by which a running node has stopped its work. */
  long longWaitNanos() {
    return stopAfterNanos + graceNanos();
  }

  /**
   * Returns the maximum age of the last quorum acknowledgement at which the arbiter still acts. It
   * covers the whole time in which a granted lease could open a gate.
   */
  long proofNanos() {
    return Math.max(gapNanos(), electionNanos + shortWaitNanos());
  }

  /** Returns the longest interruption of the arbiter that does not restart the long wait. */
  long gapNanos() {
    return Math.max(electionNanos, stopAfterNanos / 10);
  }

  /** How long nodes have to report after an outage. */
  long reconnectNanos() {
    return Math.max(longWaitNanos(), shortWaitNanos() + healWithinNanos);
  }
}
