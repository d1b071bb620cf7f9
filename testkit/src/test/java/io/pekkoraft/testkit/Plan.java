package io.pekkoraft.testkit;

import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.testkit.fault.StepKind;
import io.pekkoraft.testkit.fault.SwarmSetup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The schedule of a random run, generated before the run starts. Each seed enables only some kinds
 * of faults, so that those kinds are explored in depth (swarm testing). A plan can be printed as
 * one line, edited and replayed, which is how failures are shrunk.
 *
 * @param seed determines the {@link SwarmSetup}. Together with {@code chance}, it also determines
 *     all delays and message losses
 * @param chance normally 0; another value gives the same steps with different delays
 * @param members the size of the group
 * @param faultMicros the duration of the fault phase
 * @param partial whether the run ends with a lasting partial partition
 * @param steps the faults and client actions, ordered by time
 */
record Plan(
    long seed, int chance, int members, long faultMicros, boolean partial, List<Step> steps) {
  private static final long MICROS_PER_MS = 1_000;
  private static final int FIELDS = 5;
  private static final int RARER = 16;
  private static final long SEED_BITS = 0xFFFFFFFFL;

  /**
   * The longest time that clients keep running after the faults. They stop earlier if the group has
   * recovered.
   */
  private static final long CALM_MICROS = 12_000 * MICROS_PER_MS;

  /** Faults that are permanent or affect all members. Each occurs at most twice in a run. */
  private static final List<StepKind> RARE =
      List.of(
          StepKind.LOG_DAMAGED,
          StepKind.DISK_WIPED,
          StepKind.STATE_MACHINE_THROWS,
          StepKind.POWER_LOSS,
          StepKind.FLOOD);

  private static final List<StepKind> LOSSES = List.of(StepKind.DISK_WIPED, StepKind.LOG_DAMAGED);

  /** Scheduled separately, because not every run simulates connections. */
  private static final List<StepKind> CONNECTIONS =
      List.of(StepKind.CONNECTIONS_BROKEN, StepKind.CONNECTIONS_SILENT);

  /** Scheduled separately, because not every run has an autopilot. */
  private static final List<StepKind> ABSENCES = List.of(StepKind.AWAY);

  Plan {
    steps = List.copyOf(steps);
  }

  /** Generates the plan for a seed. */
  static Plan of(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int members = random.nextInt(12) == 0 ? 1 : random.nextInt(5) < 3 ? 3 : 5;
    boolean partial = members > 1 && random.nextInt(16) == 0;
    long faultMicros = random.nextLong(34_000, partial ? 52_000 : 106_000) * MICROS_PER_MS;
    List<Step> steps = new ArrayList<>();
    addFaults(steps, random, faultMicros);
    add(
        steps,
        random,
        List.of(StepKind.COMMANDS),
        random.nextLong(40, 500) * MICROS_PER_MS,
        faultMicros + CALM_MICROS);
    if (random.nextInt(3) > 0) {
      long gap = random.nextLong(20, 5_000) * MICROS_PER_MS;
      add(steps, random, List.of(StepKind.TRANSFER), gap, faultMicros);
    }
    SplittableRandom other = new SplittableRandom(~seed);
    if (changesMembers(seed)) {
      long gap = other.nextLong(300, 6_000) * MICROS_PER_MS;
      add(steps, other, List.of(StepKind.MEMBERS), gap, faultMicros);
    }
    if (losesDisks(seed)) {
      long gap = other.nextLong(1_000, 10_000) * MICROS_PER_MS;
      add(steps, other, LOSSES, gap, faultMicros);
    }
    if (reads(seed)) {
      SplittableRandom readers = new SplittableRandom(-seed);
      long gap = readers.nextLong(5, 100) * MICROS_PER_MS;
      add(steps, readers, List.of(StepKind.READS), gap, faultMicros);
    }
    if (random.nextBoolean()) {
      add(steps, random, CONNECTIONS, random.nextLong(200, 8_000) * MICROS_PER_MS, faultMicros);
    }
    if (!SwarmSetup.autopilot(seed, members).equals(AutopilotSettings.OFF)) {
      steps.removeIf(step -> deposes(step.kind()) && other.nextInt(RARER) > 0);
      add(steps, other, ABSENCES, 15_000 * MICROS_PER_MS, faultMicros);
    }
    steps.sort(Comparator.comparingLong(Step::atMicros));
    return new Plan(seed, 0, members, faultMicros, partial, steps);
  }

  /** Returns whether this seed's run includes membership changes. Most runs do. */
  private static boolean changesMembers(long seed) {
    return seed % 8 != 7 && !hasFixedMembers(seed);
  }

  /**
   * Returns whether members repeatedly lose their disks and rejoin in this seed's run. That is true
   * for most seeds.
   */
  private static boolean losesDisks(long seed) {
    return seed % 8 != 4 && !hasFixedMembers(seed);
  }

  private static boolean hasFixedMembers(long seed) {
    return seed % 8 == 1 || seed % 8 == 3;
  }

  /** Returns whether members rejoin after losing their disks, instead of staying out. */
  boolean readmits() {
    return losesDisks(seed) && steps.stream().anyMatch(step -> LOSSES.contains(step.kind()));
  }

  /**
   * Returns whether a step may depose the leader. Runs with an autopilot drop most such steps,
   * because the autopilot acts only after a member has been absent for some time, and each new
   * leader measures that time from zero.
   */
  private static boolean deposes(StepKind kind) {
    return kind == StepKind.TRANSFER || (kind.isFault() && kind != StepKind.WEATHER);
  }

  /** Returns whether clients read continuously, without appending to the log. */
  static boolean reads(long seed) {
    return seed % 8 == 6;
  }

  private static void addFaults(List<Step> steps, SplittableRandom random, long faultMicros) {
    List<StepKind> kinds = new ArrayList<>();
    List<StepKind> rare = new ArrayList<>();
    double share = List.of(0.12, 0.3, 0.6).get(random.nextInt(3));
    for (StepKind kind : StepKind.values()) {
      boolean apart = CONNECTIONS.contains(kind) || ABSENCES.contains(kind);
      if (kind.isFault() && !apart && random.nextDouble() < share) {
        (RARE.contains(kind) ? rare : kinds).add(kind);
      }
    }
    if (kinds.isEmpty()) {
      kinds.add(StepKind.CRASH);
    }
    long gap = random.nextLong(50, random.nextBoolean() ? 1_000 : 6_000) * MICROS_PER_MS;
    steps.add(new Step(0, StepKind.WEATHER, random.nextLong() & SEED_BITS));
    add(steps, random, kinds, gap, faultMicros);
    for (StepKind kind : rare) {
      for (int times = random.nextInt(1, 3); times > 0; times--) {
        long at = random.nextLong(faultMicros);
        steps.add(new Step(at, kind, random.nextLong() & SEED_BITS));
      }
    }
  }

  private static void add(
      List<Step> steps,
      SplittableRandom random,
      List<StepKind> kinds,
      long gapMicros,
      long endMicros) {
    for (long at = random.nextLong(3 * gapMicros);
        at < endMicros;
        at += 1 + random.nextLong(2 * gapMicros)) {
      StepKind kind = kinds.get(random.nextInt(kinds.size()));
      steps.add(new Step(at, kind, random.nextLong() & SEED_BITS));
    }
  }

  Plan with(List<Step> others) {
    return new Plan(seed, chance, members, faultMicros, partial, others);
  }

  Plan withMembers(int number) {
    return new Plan(seed, chance, number, faultMicros, partial, steps);
  }

  Plan withFaultsFor(long micros) {
    return new Plan(seed, chance, members, micros, partial, steps);
  }

  Plan withChance(int number) {
    return new Plan(seed, number, members, faultMicros, partial, steps);
  }

  /** Returns the seed for the run's delays and losses. */
  long chanceSeed() {
    return seed + chance * 0x9E3779B97F4A7C15L;
  }

  Plan withoutPartial() {
    return new Plan(seed, chance, members, faultMicros, false, steps);
  }

  /** Returns the one-line format that {@link #parse} reads. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append("seed=").append(seed);
    text.append(",chance=").append(chance);
    text.append(",members=").append(members);
    text.append(",faults=").append(faultMicros);
    text.append(",partial=").append(partial);
    steps.forEach(step -> text.append(',').append(step));
    return text.toString();
  }

  /**
   * @throws IllegalArgumentException if the text is not a plan
   */
  static Plan parse(String text) {
    String[] parts = text.strip().split(",", -1);
    if (parts.length < FIELDS) {
      throw new IllegalArgumentException("not a plan: " + text);
    }
    List<Step> steps = new ArrayList<>();
    for (int i = FIELDS; i < parts.length; i++) {
      steps.add(Step.parse(parts[i]));
    }
    return new Plan(
        Long.parseLong(value(parts[0], "seed")),
        Integer.parseInt(value(parts[1], "chance")),
        Integer.parseInt(value(parts[2], "members")),
        Long.parseLong(value(parts[3], "faults")),
        Boolean.parseBoolean(value(parts[4], "partial")),
        steps);
  }

  private static String value(String part, String name) {
    if (!part.startsWith(name + "=")) {
      throw new IllegalArgumentException("not " + name + "=...: " + part);
    }
    return part.substring(name.length() + 1);
  }
}
