package io.pekkoraft.testkit;

import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.RandomFaults;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.invariant.Invariants;
import io.pekkoraft.testkit.keyvalue.KeyValueClients;
import io.pekkoraft.testkit.keyvalue.KeyValueMachine;
import io.pekkoraft.testkit.linearizability.KeyValueSpecification;
import io.pekkoraft.testkit.linearizability.LinearizabilityChecker;
import io.pekkoraft.testkit.linearizability.Verdict;
import io.pekkoraft.testkit.workload.ApplicationState;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Random runs of a replicated key-value store with many clients, under faults. Each reply is
 * checked against the commit order. Optionally, an independent search checks that the clients'
 * history is linearizable.
 */
final class KeyValueSwarm {
  private static final Duration FAULTS = Duration.ofSeconds(30);

  /**
   * The injected bugs and the enabled checks of a run.
   *
   * @param tamper modifies the simulator before the run starts
   * @param oracle whether replies are checked against the commit order
   * @param search whether the linearizability search runs
   */
  record Variant(
      Supplier<KeyValueMachine> machines,
      UnaryOperator<KeyValueClients.Asker<SimulatedMember>> asker,
      Consumer<Simulator> tamper,
      boolean oracle,
      boolean search) {

    static Variant honest(boolean search) {
      return new Variant(KeyValueMachine::new, asker -> asker, simulation -> {}, true, search);
    }
  }

  /**
   * @param operations the number of operations in the history
   * @param searched the number of operations that the linearizability search checked
   */
  record Result(
      long operations,
      long searched,
      long configurations,
      long localReads,
      long events,
      long traceHash,
      Counters counters) {}

  private KeyValueSwarm() {}

  /**
   * Runs a seed.
   *
   * @throws InvariantViolation if a safety or liveness check fails
   * @throws AssertionError if the history is not linearizable, or the search gave up
   */
  static Result run(long seed, String replay, Variant variant) {
    SplittableRandom random = new SplittableRandom(seed);
    int size = random.nextInt(4) < 3 ? 3 : 5;
    Simulator simulation =
        CheckedSimulator.of(size, settings(random), random.nextBoolean() ? 0.1 : 0, seed, replay);
    simulation
        .workload()
        .runApplication(() ->
            new ApplicationState(
                variant.machines().get(), machine -> ((KeyValueMachine) machine).stateHash(), 1));
    variant.tamper().accept(simulation);
    @Nullable KeyValueOracle oracle =
        variant.oracle() ? new KeyValueOracle(Invariants.of(simulation)) : null;
    if (oracle != null) {
      simulation.listen(oracle);
    }
    KeyValueGroup group = new KeyValueGroup(simulation, oracle);
    KeyValueClients<SimulatedMember> clients =
        new KeyValueClients<>(
            group,
            random.split(),
            variant.asker(),
            clientCount(random),
            random.nextBoolean() ? 10_000_000 : 60_000_000);
    RandomFaults faults = new RandomFaults(simulation, random.split());

    simulation.nodes().forEach(SimulatedMember::start);
    clients.start();
    faults.begin();
    simulation.elapse(FAULTS);
    faults.end();
    new Recovery(simulation).check(clients::stop);
    return result(simulation, group, clients, variant);
  }

  private static int clientCount(SplittableRandom random) {
    return random.nextInt(5, random.nextBoolean() ? 40 : 300);
  }

  private static Result result(
      Simulator simulation,
      KeyValueGroup group,
      KeyValueClients<SimulatedMember> clients,
      Variant variant) {
    Verdict.Linearizable searched =
        variant.search()
            ? new LinearizabilityChecker<>(new KeyValueSpecification())
                .check(clients.history())
                .orFail()
            : new Verdict.Linearizable(0, 0);
    return new Result(
        clients.history().operations().size(),
        searched.operations(),
        searched.configurations(),
        group.localReads(),
        simulation.events(),
        simulation.traceHash(),
        simulation.counters());
  }

  private static NodeSettings settings(SplittableRandom random) {
    return new NodeSettings(
        Duration.ofMillis(100),
        Duration.ofMillis(1000),
        0.1,
        random.nextInt(4, 64),
        random.nextInt(1_024, 16_384),
        random.nextInt(1, 9),
        1024,
        random.nextLong(20_000, 200_000),
        random.nextLong(8_000, 80_000),
        random.nextInt(64, 400));
  }
}
