package io.pekkoraft.testkit.fault;

import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Faults of clocks and timers. */
final class ClockFaults {
  private static final long NANOS_PER_MS = 1_000_000;

  private ClockFaults() {}

  /** Makes timers fire late while the clock stays correct, as on an overloaded machine. */
  static String lateTimers(World world, SplittableRandom random) {
    int member = world.victim(random);
    long upTo = random.nextLong(20 * NANOS_PER_MS, 1_500 * NANOS_PER_MS);
    world.delayTimers(member, upTo);
    world.later(2 * world.randomDuration(random), () -> world.delayTimers(member, 0));
    return world.name(member) + " by up to " + upTo / NANOS_PER_MS + " ms";
  }

  /**
   * Stops a clock, as on a suspended VM. This fault applies only to runs whose clocks already drift
   * more than the configured bound.
   */
  static @Nullable String stopClock(World world, SplittableRandom random) {
    int member = world.victim(random);
    if (!world.stopClock(member)) {
      return null;
    }
    world.later(world.randomDuration(random), () -> world.resumeClock(member));
    return world.name(member);
  }
}
