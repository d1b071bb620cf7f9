package io.pekkoraft.testkit;

import io.pekkoraft.rules.AutopilotSettings;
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
 * One random run: a {@link Plan} says how large the group is and what happens when; faults come for
 * a while; then all is calm, and the group has to recover.
 */
public final class FaultSwarm {

  /** How a run went; that it returned says that no invariant was violated. */
  public record Result(
      long seed,
      long events,
      long virtualNanos,
      long traceHash,
      long operations,
      Counters counters) {}

  private static final Duration WHOLE_WITHIN = Duration.ofSeconds(60);

  private final Plan plan;
  private final Simulator simulation;
  private final SwarmWorld world;
  private final RollingUpgrade upgrade;
  private boolean clients = true;

  private FaultSwarm(Plan plan, String replay) {
    SwarmSetup surroundings = SwarmSetup.of(plan.seed());
    this.plan = plan;
    this.simulation =
        CheckedSimulator.of(
            plan.members(),
            SwarmSetup.witnesses(plan.seed(), plan.members()),
            0,
            surroundings.settings().with(SwarmSetup.autopilot(plan.seed(), plan.members())),
            surroundings.drift(),
            plan.chanceSeed(),
            replay);
    this.world = new SwarmWorld(simulation);
    this.upgrade = new RollingUpgrade(simulation, world, plan.seed());
    surroundings.prepare(simulation);
    SwarmSetup.chooseStates(plan.seed(), simulation);
    if (surroundings.drift() > 0) {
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
   * @param replay the command that runs it again, for the report
   * @throws InvariantViolation if something happened that must not, or nothing happened that must
   */
  public static Result run(long seed, String replay) {
    return Pictures.ofSimulator("faults-" + seed, prepare -> run(seed, replay, prepare));
  }

  /**
   * @param tamper breaks something on purpose, before the start
   */
  static Result run(long seed, String replay, Consumer<Simulator> tamper) {
    return run(Plan.of(seed), replay, tamper);
  }

  /** The same, with a plan that may have been changed. */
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
      world.members().expectOthers();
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
    awaitWhole();
    if (plan.readmits()) {
      new OlderCopy(simulation, world.members(), plan.seed()).check();
      awaitWhole();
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
    // A new phase comes last, so that whatever a seed stood for before stays the same.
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
      awaitWhole();
    }
    if (simulation.settings().autopilot().equals(AutopilotSettings.OFF)) {
      new SecondProcess(simulation, plan.seed()).check(); // else its member is taken for gone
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

  private void awaitWhole() {
    if (!simulation.await(world.members()::areWhole, WHOLE_WITHIN)) {
      throw simulation
          .invariants()
          .violation(
              "L9 a member that lost its disk comes back",
              simulation.configuration() + " after " + WHOLE_WITHIN);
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
