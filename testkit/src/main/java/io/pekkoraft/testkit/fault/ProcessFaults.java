package io.pekkoraft.testkit.fault;

import io.pekkoraft.testkit.engine.LinkConditions;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Faults of processes and their state machines. */
final class ProcessFaults {
  private static final long NANOS_PER_MS = 1_000_000;

  private ProcessFaults() {}

  static @Nullable String crash(World world, SplittableRandom random) {
    return crash(world, world.victim(random), world.randomDuration(random));
  }

  private static @Nullable String crash(World world, int member, long downNanos) {
    if (!world.isRunning(member)) {
      return null;
    }
    world.crash(member);
    world.restartLater(member, downNanos);
    return world.name(member) + " for " + downNanos / NANOS_PER_MS + " ms";
  }

  /** Restarts a process before the other members can notice the crash. */
  static @Nullable String quickRestart(World world, SplittableRandom random) {
    return crash(world, world.victim(random), random.nextLong(200 * NANOS_PER_MS));
  }

  /** Crashes all members at the same instant. */
  static String powerLoss(World world, SplittableRandom random) {
    for (int member = 0; member < world.size(); member++) {
      if (world.isRunning(member)) {
        crash(world, member, world.randomDuration(random));
      }
    }
    return "all";
  }

  /** Pauses a process for 0.1 to 30 s. */
  static @Nullable String pause(World world, SplittableRandom random) {
    int member = world.victim(random);
    if (!world.isRunning(member)) {
      return null;
    }
    long duration =
        random.nextInt(8) == 0
            ? random.nextLong(5_000 * NANOS_PER_MS, 30_000 * NANOS_PER_MS)
            : 100 * NANOS_PER_MS + world.randomDuration(random);
    world.pause(member);
    world.later(duration, () -> world.resume(member));
    return world.name(member) + " for " + duration / NANOS_PER_MS + " ms";
  }

  /** Keeps a member down for much longer than a restart takes. */
  static @Nullable String away(World world, SplittableRandom random) {
    return crash(
        world, world.victim(random), random.nextLong(10_000 * NANOS_PER_MS, 45_000 * NANOS_PER_MS));
  }

  static String slowApply(World world, SplittableRandom random) {
    int member = world.victim(random);
    world.slowApply(member, random.nextLong(10, 200));
    world.later(2 * world.randomDuration(random), () -> world.slowApply(member, 1));
    return world.name(member);
  }

  /** Blocks a state machine for 10 to 100 s. */
  static String hang(World world, SplittableRandom random) {
    int member = world.victim(random);
    world.hangStateMachine(member, true);
    world.later(
        random.nextLong(10_000 * NANOS_PER_MS, 100_000 * NANOS_PER_MS),
        () -> world.hangStateMachine(member, false));
    return world.name(member);
  }

  /**
   * Proposes a command that makes the state machine throw, on one member or on all. Later, either
   * the code is fixed or an operator skips the command.
   */
  static @Nullable String stateMachineThrows(World world, SplittableRandom random) {
    int member = world.victim(random);
    if (!world.isRunning(member)) {
      return null;
    }
    int only = random.nextInt(3) == 0 ? world.any(random) : World.NOBODY;
    boolean skips = random.nextBoolean();
    world.proposePoison(member, only);
    world.later(
        random.nextLong(500 * NANOS_PER_MS, 4_000 * NANOS_PER_MS),
        skips ? world::skipPoison : world::fixStateMachines);
    return world.name(member)
        + (only == World.NOBODY ? "" : ", on " + world.name(only) + " alone")
        + (skips ? ", to be skipped" : "");
  }

  /** Slows a follower's disk, state machine and incoming links for several seconds. */
  static @Nullable String slowFollower(World world, SplittableRandom random) {
    int member = world.follower(random);
    if (member == World.NOBODY) {
      return null;
    }
    long max = random.nextLong(20 * NANOS_PER_MS, 300 * NANOS_PER_MS);
    LinkConditions slow = new LinkConditions(0, 0, false, max / 2, max, 0, 0);
    for (int other = 0; other < world.size(); other++) {
      world.setLinkConditions(other, member, slow);
    }
    world.slowDisk(member, random.nextLong(10, 300));
    world.slowApply(member, random.nextLong(10, 100));
    world.later(
        random.nextLong(2_000 * NANOS_PER_MS, 10_000 * NANOS_PER_MS),
        () -> {
          for (int other = 0; other < world.size(); other++) {
            world.setLinkConditions(other, member, LinkConditions.CALM);
          }
          world.slowDisk(member, 1);
          world.slowApply(member, 1);
        });
    return world.name(member);
  }
}
