package io.pekkoraft.testkit.engine;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.random.RandomGenerator;

/**
 * A machine's monotonic clock, with an arbitrary origin and a rate that may drift. It keeps running
 * when the process on that machine ends.
 */
public final class SimulatedClock {
  /** The time of day at virtual time 0, which is the start of 2026. */
  public static final long BEGINNING_MICROS = 1_767_225_600_000_000L;

  private long originNanos;
  private double rate;
  private long stoppedNanos = -1;
  private long missedNanos;

  /**
   * @param originNanos the reading at virtual time 0, which may be negative
   * @param rate the clock's nanoseconds per virtual nanosecond
   */
  SimulatedClock(long originNanos, double rate) {
    this.originNanos = originNanos;
    this.rate = rate;
  }

  /**
   * Creates a clock with a random origin and rate.
   *
   * @param drift the largest fraction by which the clock may run fast or slow
   */
  public static SimulatedClock drawn(RandomGenerator random, double drift) {
    double rate = drift == 0 ? 1 : 1 + driftFactor(random) * drift;
    // Some clocks start below zero, as System.nanoTime may.
    long origin = random.nextLong(-1_000_000_000_000L, 1_000_000_000_000L);
    return new SimulatedClock(origin, rate);
  }

  /**
   * Returns a factor between -1 and 1. One value in three is close to -1 or 1, because extreme
   * drift is the hardest case for leases.
   */
  private static double driftFactor(RandomGenerator random) {
    boolean worst = random.nextInt(3) == 0;
    return worst ? random.nextInt(2) * 1.998 - 0.999 : random.nextDouble(-1, 1);
  }

  public long at(long virtualNanos) {
    long seen = stoppedNanos >= 0 ? stoppedNanos : virtualNanos;
    return originNanos + (long) ((seen - missedNanos) * rate);
  }

  /** Stops the clock, as when a machine is suspended. */
  public void stop(long virtualNanos) {
    if (stoppedNanos < 0) {
      stoppedNanos = virtualNanos;
    }
  }

  public void goOn(long virtualNanos) {
    if (stoppedNanos >= 0) {
      missedNanos += virtualNanos - stoppedNanos;
      stoppedNanos = -1;
    }
  }

  /** Returns the virtual time that passes while this clock counts {@code ownNanos}. */
  public long virtualDuration(long ownNanos) {
    return (long) Math.ceil(Math.max(ownNanos, 0) / rate);
  }

  /** Changes the rate from the given virtual time on. Running timers are not affected. */
  public void runAt(double newRate, long virtualNanos) {
    originNanos = at(virtualNanos) - (long) ((virtualNanos - missedNanos) * newRate);
    rate = newRate;
  }

  public double rate() {
    return rate;
  }

  /** Returns the true time of day at a virtual time. */
  public static Instant timeOfDay(long virtualNanos) {
    return Instant.EPOCH.plus(BEGINNING_MICROS + virtualNanos / 1000, ChronoUnit.MICROS);
  }
}
