package io.pekkoraft.mutants;

import java.util.Arrays;
import java.util.Locale;

/**
 * The random tests that can be run against a mutant. Each names a class that has a public
 * constructor and implements {@code LongFunction<String>}. The function runs one seed, and returns
 * a description of the failure, or null if the run passes.
 */
enum Trial {
  /** A whole group of production roles on virtual time, under faults. */
  SWARM("io.pekkoraft.testkit.SwarmTrial"),

  /** Like {@link #SWARM}, but also shrinks a failing run. */
  SHRINK("io.pekkoraft.testkit.ShrinkTrial"),

  /** A member runs in two processes at once, or starts from an old copy of its disk. */
  IDENTITY("io.pekkoraft.testkit.IdentityTrial"),

  /** Node leases and expulsions on a simulated group. */
  DOWNING("io.pekkoraft.testkit.DowningTrial"),

  /**
   * Whole actor systems on virtual time, under faults. The simulation includes the bytes on their
   * disks.
   */
  FULLSTACK("io.pekkoraft.testkit.fullstack.FullStackTrial"),

  /** Like {@link #FULLSTACK}, but also shrinks a failing run. */
  SHRINK_FULLSTACK("io.pekkoraft.testkit.fullstack.FullStackShrinkTrial"),

  /** Processes that share maps and locks, and clients without a member, under faults. */
  SHARED("io.pekkoraft.testkit.fullstack.SharedTrial"),

  /** The whole product through its public API. Its constructor takes {@link Mutant#features}. */
  PRODUCT("io.pekkoraft.product.ProductTrial"),

  /** The write-ahead log, and a power loss at every call to its disk. */
  CRASH("io.pekkoraft.persistence.wal.store.CrashPointTrial"),

  /**
   * The test methods that the mutant names. They take no seed, and choose their own cases
   * systematically or at random.
   */
  TESTS("");

  private final String className;

  Trial(String className) {
    this.className = className;
  }

  static Trial named(String name) {
    return Arrays.stream(values())
        .filter(trial -> trial.toString().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no trial " + name));
  }

  /**
   * Returns the last seed to try. It allows several times as many seeds as it usually takes to find
   * the hardest mutant.
   */
  int lastSeed() {
    return switch (this) {
      case CRASH -> 20;
      case PRODUCT -> 100;
      case FULLSTACK, SHARED -> 300;
      default -> 1_500;
    };
  }

  String className() {
    return className;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
