package io.pekkoraft.downing;

import io.pekkoraft.rules.ClockDrift;

/**
 * The durations of the downing protocol, in nanoseconds. {@code reference.conf} explains them.
 *
 * <p>When a node's lease has ended, the {@link Arbiter} waits before it expels the node. During the
 * <em>short wait</em> the node closes its <em>gate</em>, which stops message delivery to its
 * entities and singletons. So these actors never handle messages at the same time as their
 * replacements on other nodes. The <em>long wait</em> also lets a running node stop all its other
 * work.
 *
 * @param electionNanos the election timeout, which is longer than any lease that this member grants
 */
public record DowningTimes(
    long electionNanos,
    long handlerGraceNanos,
    long stopAfterNanos,
    long healWithinNanos,
    double driftBound) {
  private static final long SECOND = 1_000_000_000;

  /** The longest time that the gate stays open after a lease has ended. */
  private static final long SHORT_NANOS = SECOND;

  /**
   * The approximate time after which the Split Brain Resolver terminates a node that is cut off.
   */
  static final long RESOLVER_ENDS_NANOS = 25 * SECOND;

  /**
   * The Split Brain Resolver waits this long before it downs a node, and as long again before the
   * node's shards and singletons move.
   */
  static final long RESOLVER_MARGIN_NANOS = 20 * SECOND;

  /**
   * The longest time that a node waits for a lease during a coordinated shutdown. It is well below
   * the 10 s that the shutdown allows for the handover of shards.
   */
  static final long PAUSE_IN_SHUTDOWN_NANOS = 3 * SECOND;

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

  /**
   * How long a paused node must have been cut off before it stops its work. The node notices a cut
   * after an election timeout, so this time ends within the short wait. A process that wakes from a
   * freeze has this time to open its connections again.
   */
  long cutOffNanos() {
    return openNanos() / 4 * 3;
  }

  /** How long actors may take to handle their stop messages. */
  long stoppingNanos() {
    return stopAfterNanos / 10;
  }

  /**
   * How long a node that has left the Cluster may keep working after its removal. With the default
   * settings this equals {@link #RESOLVER_MARGIN_NANOS}. If {@code stop-after} is set above its
   * default, the margin grows in proportion.
   */
  long removalMarginNanos() {
    return Math.min(stopAfterNanos, Math.max(RESOLVER_MARGIN_NANOS, stopAfterNanos / 9 * 4));
  }

  // --- on the arbiter's clock, which may be fast

  long graceNanos() {
    return ClockDrift.onFastClockNanos(handlerGraceNanos, driftBound);
  }

  /**
   * Returns how long after the end of a lease it takes for the gate to close and for running
   * message handlers to finish.
   */
  long shortWaitNanos() {
    return Math.min(stopAfterNanos, SHORT_NANOS) + graceNanos();
  }

  /** Returns how long after the end of a lease it takes for a running node to stop all its work. */
  long longWaitNanos() {
    return stopAfterNanos + graceNanos();
  }

  /**
   * Returns how long the arbiter keeps acting after a majority last confirmed its leadership. This
   * is at least as long as a lease that it grants could keep a gate open.
   */
  long proofNanos() {
    return Math.max(gapNanos(), electionNanos + shortWaitNanos());
  }

  /** Returns how long the arbiter may be interrupted before it has to begin the long wait again. */
  long gapNanos() {
    return Math.max(electionNanos, stopAfterNanos / 10);
  }

  /** Returns the time that nodes are given to report to the arbiter after an outage. */
  long reconnectNanos() {
    return Math.max(longWaitNanos(), shortWaitNanos() + healWithinNanos);
  }
}
