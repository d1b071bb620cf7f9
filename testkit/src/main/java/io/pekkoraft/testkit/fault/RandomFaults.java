package io.pekkoraft.testkit.fault;

import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Injects random faults of processes, disks and the network for a period, and then ends them all.
 * Each run enables only a random subset of the kinds of fault, so that each enabled kind occurs
 * often.
 *
 * <p>The faults work with any state machine. This class omits the faults that depend on the meaning
 * of commands, and those that disable a member permanently. Only the library's own random tests
 * inject such faults.
 */
public final class RandomFaults {
  static final Set<StepKind> FORGERIES =
      EnumSet.range(StepKind.OTHER_CLUSTER, StepKind.WRONG_VERSION);
  private static final Set<StepKind> KINDS = kinds();
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final long CLIENT_GAP_NANOS = 50_000_000;
  private static final long NANOS_PER_MS = 1_000_000;

  private final Simulator simulation;
  private final SplittableRandom random;
  private final SwarmWorld world;
  private final List<StepKind> drawn = new ArrayList<>();
  private final long gapNanos;
  private final long beganNanos;
  private final long quietNanos;

  public RandomFaults(Simulator simulation, SplittableRandom random) {
    this(simulation, random, new SwarmWorld(simulation), 0);
  }

  /**
   * @param quietNanos the initial time during which faults are chosen but not applied. Choosing
   *     them consumes numbers from the random generator that the clients also use, so the clients'
   *     choices are the same for every value of {@code quietNanos}
   */
  public RandomFaults(
      Simulator simulation, SplittableRandom random, SwarmWorld world, long quietNanos) {
    this.simulation = simulation;
    this.random = random;
    this.world = world;
    this.beganNanos = simulation.nowNanos();
    this.quietNanos = quietNanos;
    this.gapNanos = random.nextLong(50, random.nextBoolean() ? 1_000 : 6_000) * NANOS_PER_MS;
    for (StepKind kind : KINDS) {
      if (random.nextInt(3) == 0) {
        drawn.add(kind);
      }
    }
    drawn.add(StepKind.CRASH);
    drawn.add(StepKind.PARTITION);
    strike(StepKind.WEATHER);
  }

  private static Set<StepKind> kinds() {
    Set<StepKind> kinds = EnumSet.range(StepKind.WEATHER, StepKind.LATE_TIMERS);
    kinds.addAll(FORGERIES);
    kinds.remove(StepKind.REPLAYED);
    kinds.remove(StepKind.CONNECTIONS_BROKEN);
    kinds.remove(StepKind.CONNECTIONS_SILENT);
    kinds.remove(StepKind.STATE_MACHINE_THROWS);
    kinds.remove(StepKind.LOG_DAMAGED);
    kinds.remove(StepKind.DISK_WIPED);
    return kinds;
  }

  /** Injects faults for the given time, while clients propose commands if the workload has any. */
  public void run(Duration time) {
    begin();
    if (simulation.workload().hasCommands()) {
      client();
    }
    simulation.elapse(time);
    end();
  }

  public void begin() {
    simulation.schedule(random.nextLong(3 * gapNanos), this::strike);
  }

  public void end() {
    world.calm();
  }

  private void strike() {
    if (!world.isCalm()) {
      strike(drawn.get(random.nextInt(drawn.size())));
      simulation.schedule(1 + random.nextLong(2 * gapNanos), this::strike);
    }
  }

  private void strike(StepKind kind) {
    long seed = random.nextLong();
    String what = simulation.nowNanos() - beganNanos < quietNanos ? null : world.strike(kind, seed);
    if (what != null) {
      simulation.counters().add(kind);
      simulation.noteWorld(kind + " " + what);
    }
  }

  private void client() {
    if (world.isCalm()) {
      return;
    }
    List<SimulatedMember> nodes = simulation.nodes();
    SimulatedMember node = nodes.get(random.nextInt(nodes.size()));
    if (node.isRunning()) {
      simulation.operations().propose(node, 16, TIMEOUT);
    }
    simulation.schedule(1 + random.nextLong(2 * CLIENT_GAP_NANOS), this::client);
  }
}
