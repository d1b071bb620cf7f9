package io.pekkoraft.testkit;

import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.testkit.engine.Pictures;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.fault.StepKind;
import io.pekkoraft.testkit.fault.SwarmSetup;
import io.pekkoraft.testkit.fault.SwarmWorld;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.invariant.Invariants;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * One random run of a group. A {@link Plan} gives the group's size and the schedule of faults.
 * After the faults end, the group must recover.
 */
public final class FaultSwarm {

  /** The statistics of a run that violated no invariant. */
  public record Result(
      long seed,
      long events,
      long virtualNanos,
      long traceHash,
      long operations,
      Counters counters) {}

  private static final Duration READMISSION_TIMEOUT = Duration.ofSeconds(60);

  private final Plan plan;
  private final Simulator simulation;
  private final SwarmWorld world;
  private final RollingUpgrade upgrade;
  private boolean clients = true;

  private FaultSwarm(Plan plan, String replay) {
    SwarmSetup setup = SwarmSetup.of(plan.seed());
    this.plan = plan;
    this.simulation =
        CheckedSimulator.of(
            plan.members(),
            SwarmSetup.witnesses(plan.seed(), plan.members()),
            0,
            setup.settings().with(SwarmSetup.autopilot(plan.seed(), plan.members())),
            setup.drift(),
            plan.chanceSeed(),
            replay);
    this.world = new SwarmWorld(simulation);
    this.upgrade = new RollingUpgrade(simulation, world, plan.seed());
    setup.prepare(simulation);
    SwarmSetup.chooseStates(plan.seed(), simulation);
    if (setup.drift() > 0) {
      simulation
          .counters()
          .add(
              simulation.options().driftsBeyondBound()
                  ? Counters.Kind.DRIFT_BEYOND_BOUND
                  : Counters.Kind.DRIFT_WITHIN_BOUND);
    }
  }

  /**
   * Runs a seed.
   *
   * @param replay the command that repeats the run, shown in a failure report
   * @throws InvariantViolation if a safety or liveness check fails
   */
  public static Result run(long seed, String replay) {
    return Pictures.ofSimulator("faults-" + seed, prepare -> run(seed, replay, prepare));
  }

  /**
   * @param tamper modifies the simulator before the run starts
   */
  static Result run(long seed, String replay, Consumer<Simulator> tamper) {
    return run(Plan.of(seed), replay, tamper);
  }

  /** Runs a given plan, such as a shrunk one. */
  static Result run(Plan plan, String replay, Consumer<Simulator> tamper) {
    FaultSwarm swarm = new FaultSwarm(plan, replay);
    tamper.accept(swarm.simulation);
    swarm.run();
    Simulator done = swarm.simulation;
    return new Result(
        plan.seed(),
        done.events(),
        done.nowNanos(),
        done.traceHash(),
        Invariants.of(done).clients().proposed(),
        done.counters());
  }

  private void run() {
    boolean membersChange = plan.steps().stream().anyMatch(step -> step.kind() == StepKind.MEMBERS);
    if (membersChange) {
      world.members().expectMembershipChanges();
    }
    if (plan.readmits()) {
      world.members().readmit();
    }
    simulation.nodes().forEach(SimulatedMember::start);
    boolean autopilot = !simulation.settings().autopilot().equals(AutopilotSettings.OFF);
    if (autopilot) {
      world.members().standBy();
    }
    if (SessionClients.isIn(plan.seed())) {
      SessionClients.begin(simulation, plan.seed(), () -> clients);
    }
    boolean upgrades = RollingUpgrade.isIn(plan.seed());
    if (upgrades) {
      upgrade.begin();
    }
    schedule(0);
    simulation.runUntil(plan.faultMicros() * Step.NANOS_PER_MICRO);
    world.calm();
    if (upgrades) {
      upgrade.finish();
    }
    awaitReadmissions();
    if (plan.readmits()) {
      new OlderCopy(simulation, world.members(), plan.seed()).check();
      awaitReadmissions();
    }
    boolean witnesses = simulation.hasWitnesses();
    if (plan.seed() % 8 == 3 && !witnesses && !autopilot) {
      new HungMember(simulation, plan.seed()).check();
    }
    new Recovery(simulation).check(() -> clients = false);
    if (SessionClients.isIn(plan.seed())) {
      awaitEffects();
    }
    if (upgrades) {
      upgrade.check();
    }
    if (autopilot) {
      new PreferredLeaders(simulation).check();
    } else if (plan.partial() && !membersChange && !witnesses) {
      new PartialPartition(simulation, plan.seed()).check();
    }
    checkCopies();
    // Add new phases at the end, so that existing seeds keep their earlier phases unchanged.
    new DeposedLeader(simulation, plan.seed()).check();
  }

  private void checkCopies() {
    world.calm();
    if (!plan.readmits() && !simulation.hasWitnesses()) {
      world.members().readmit();
      clients = true;
      write();
      new OlderCopy(simulation, world.members(), plan.seed()).check();
      clients = false;
      awaitReadmissions();
    }
    if (simulation.settings().autopilot().equals(AutopilotSettings.OFF)) {
      // This phase runs one member in two processes. It is skipped with the autopilot, which would
      // treat that member as absent.
      new SecondProcess(simulation, plan.seed()).check();
    }
  }

  private void write() {
    if (clients) {
      int leader = world.leader();
      if (leader != SwarmWorld.NOBODY) {
        simulation.operations().propose(simulation.nodes().get(leader), 16, Duration.ofSeconds(1));
      }
      simulation.schedule(100_000_000, this::write);
    }
  }

  private void awaitEffects() {
    boolean done =
        simulation.await(
            () ->
                simulation.nodes().stream()
                    .anyMatch(node -> node.isLeader() && !node.running().hasEffects()),
            Duration.ofSeconds(60));
    if (!done) {
      throw simulation
          .invariants()
          .violation("L13 every effect is carried out", "not within a minute without a fault");
    }
  }

  private void awaitReadmissions() {
    if (!simulation.await(world.members()::allReadmitted, READMISSION_TIMEOUT)) {
      throw simulation
          .invariants()
          .violation(
              "L9 a member that lost its disk comes back",
              simulation.configuration() + " after " + READMISSION_TIMEOUT);
    }
  }

  private void schedule(int index) {
    if (index < plan.steps().size()) {
      long after = plan.steps().get(index).atNanos() - simulation.nowNanos();
      simulation.schedule(Math.max(0, after), () -> strike(index));
    }
  }

  private void strike(int index) {
    Step step = plan.steps().get(index);
    boolean due = step.kind() == StepKind.COMMANDS ? clients : !world.isCalm();
    if (due) {
      String what = step.kind().strike(world, step.seed());
      if (what != null) {
        simulation.counters().add(step.kind());
        if (step.kind() != StepKind.COMMANDS) {
          simulation.noteWorld(step.kind() + " " + what);
        }
      }
    }
    schedule(index + 1);
  }
}
