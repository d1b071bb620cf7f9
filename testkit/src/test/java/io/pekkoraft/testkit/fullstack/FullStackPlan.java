package io.pekkoraft.testkit.fullstack;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * The parameters of a random full-stack run. Each seed enables only some kinds of faults, so that
 * those kinds are explored in depth (swarm testing). A plan can be printed as one line, shrunk and
 * replayed.
 *
 * @param seed determines the workload and, together with {@code chance}, all random choices
 * @param chance normally 0; another value gives a different run with the same parameters
 * @param members the size of the group
 * @param clients the number of concurrent clients
 * @param faultMillis the duration of the fault phase
 * @param faults the enabled kinds of faults
 */
record FullStackPlan(
    long seed, int chance, int members, int clients, long faultMillis, Set<FullStackFault> faults) {
  private static final long FAULT_MILLIS = 20_000;
  private static final int FIELDS = 6;

  /** Each separately scheduled kind of fault is enabled in one of this many runs. */
  private static final int SELDOM = 4;

  static final String NO_FAULT = "none";
  private static final long CHANCES = 0x9E3779B97F4A7C15L;

  FullStackPlan {
    faults = Set.copyOf(faults);
  }

  /** Generates the plan for a seed. */
  static FullStackPlan of(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int members = random.nextInt(6) == 0 ? 5 : random.nextInt(12) == 0 ? 1 : 3;
    SplittableRandom apart = new SplittableRandom(~seed);
    Set<FullStackFault> faults = EnumSet.noneOf(FullStackFault.class);
    for (FullStackFault fault : FullStackFault.values()) {
      boolean drawn =
          fault.isScheduledSeparately() ? apart.nextInt(SELDOM) == 0 : random.nextBoolean();
      boolean possible = members > 1 || !fault.needsOthers();
      if (drawn && possible) {
        faults.add(fault);
      }
    }
    return new FullStackPlan(seed, 0, members, random.nextInt(1, 13), FAULT_MILLIS, faults);
  }

  boolean has(FullStackFault fault) {
    return faults.contains(fault);
  }

  /**
   * Returns the enabled faults that are injected as single events. They are sorted, so that runs
   * are reproducible.
   */
  List<FullStackFault> events() {
    return faults.stream().filter(FullStackFault::isEvent).sorted().toList();
  }

  SplittableRandom random() {
    return new SplittableRandom(seed + chance * CHANCES);
  }

  /** Returns the random generator for the separately scheduled faults. */
  SplittableRandom separateRandom() {
    return new SplittableRandom(~(seed + chance * CHANCES)).split();
  }

  FullStackPlan with(Set<FullStackFault> others) {
    return new FullStackPlan(seed, chance, members, clients, faultMillis, others);
  }

  FullStackPlan withFaultsFor(long millis) {
    return new FullStackPlan(seed, chance, members, clients, millis, faults);
  }

  FullStackPlan withClients(int number) {
    return new FullStackPlan(seed, chance, members, number, faultMillis, faults);
  }

  FullStackPlan withChance(int number) {
    return new FullStackPlan(seed, number, members, clients, faultMillis, faults);
  }

  /** Returns the one-line format that {@link #parse} reads. */
  @Override
  public String toString() {
    String kinds =
        faults.stream().sorted().map(FullStackFault::name).collect(Collectors.joining("+"));
    return String.join(
        ",",
        "seed=" + seed,
        "chance=" + chance,
        "members=" + members,
        "clients=" + clients,
        "millis=" + faultMillis,
        "faults=" + (kinds.isEmpty() ? NO_FAULT : kinds));
  }

  /**
   * @throws IllegalArgumentException if the text is not a plan
   */
  static FullStackPlan parse(String text) {
    String[] parts = text.strip().split(",", -1);
    if (parts.length != FIELDS) {
      throw new IllegalArgumentException("not a plan: " + text);
    }
    return new FullStackPlan(
        Long.parseLong(value(parts[0], "seed")),
        Integer.parseInt(value(parts[1], "chance")),
        Integer.parseInt(value(parts[2], "members")),
        Integer.parseInt(value(parts[3], "clients")),
        Long.parseLong(value(parts[4], "millis")),
        kinds(value(parts[5], "faults")));
  }

  /** Parses fault names that are separated by plus signs, or {@link #NO_FAULT}. */
  static Set<FullStackFault> kinds(String text) {
    Set<FullStackFault> kinds = EnumSet.noneOf(FullStackFault.class);
    if (!text.equals(NO_FAULT)) {
      for (String kind : text.split("\\+", -1)) {
        kinds.add(FullStackFault.valueOf(kind));
      }
    }
    return kinds;
  }

  private static String value(String part, String name) {
    if (!part.startsWith(name + "=")) {
      throw new IllegalArgumentException("not " + name + "=...: " + part);
    }
    return part.substring(name.length() + 1);
  }
}
