package io.pekkoraft.mutants;

import java.util.Arrays;
import java.util.Locale;

/**
 * The random runs that a mutant can be put to. Each is a class with a public constructor that is a
 * {@code LongFunction<String>}: it runs a seed, and returns what it noticed, or null.
 */
enum Trial {
  /** A whole group of production roles on virtual time, under faults. */
  SWARM("io.pekkoraft.testkit.SwarmTrial"),

  /** The same; what fails is shrunk. */
  SHRINK("io.pekkoraft.testkit.ShrinkTrial"),

  /** A member that is two processes, or runs on an older copy of its disk. */
  IDENTITY("io.pekkoraft.testkit.IdentityTrial"),

  /** Node leases and expulsions on a simulated group. */
  DOWNING("io.pekkoraft.testkit.DowningTrial"),

  /** Whole actor systems on virtual time, under faults, down to the bytes on their disks. */
  FULLSTACK("io.pekkoraft.testkit.fullstack.FullStackTrial"),

  /** The same; what fails is made smaller. */
  SHRINK_FULLSTACK("io.pekkoraft.testkit.fullstack.FullStackShrinkTrial"),

  /** Processes that share maps and locks, and clients without a member, under faults. */
  SHARED("io.pekkoraft.testkit.fullstack.SharedTrial"),

  /** The whole product through its public API. Its constructor takes {@link Mutant#features}. */
  PRODUCT("io.pekkoraft.product.ProductTrial"),

  /** The write-ahead log, and a power loss at every call to its disk. */
  CRASH("io.pekkoraft.persistence.wal.store.CrashPointTrial"),

  /** A search or a random test that chooses its own cases, and that the mutant names. */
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

  /** The limit of a search. It is several times what the trial's rarest mutant usually needs. */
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
