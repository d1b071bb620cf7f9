package io.pekkoraft.testkit;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.testkit.engine.CopiedMembers;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Checks the liveness property L12: the original process outlives its copy. A second process starts
 * from a copy of a running member's disk, and some peers connect to it instead of the original. The
 * copy must stop permanently. The original must remain a member, even after a restart, and the
 * group must keep committing.
 */
final class SecondProcess {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Simulator simulation;
  private final HealthyVoters voters;
  private final SplittableRandom random;

  SecondProcess(Simulator simulation, long seed) {
    this.simulation = simulation;
    this.voters = new HealthyVoters(simulation);
    this.random = new SplittableRandom(seed * 31);
  }

  /** Runs the scenario. The group must be healthy. */
  void check() {
    List<SimulatedMember> able = simulation.nodes().stream().filter(voters::isSpare).toList();
    if (able.isEmpty()) {
      return;
    }
    SimulatedMember member = able.get(random.nextInt(able.size()));
    CopiedMembers copies = simulation.network().copies();
    SimulatedMember copy = copies.copy(member);
    List<SimulatedMember> others = new ArrayList<>(simulation.nodes());
    others.removeIf(other -> other == member || !voters.isHealthy(other));
    int first = random.nextInt(others.size());
    for (int i = 0; i < others.size(); i++) {
      copies.route(others.get(i), i == first || random.nextInt(3) == 0 ? copy : member);
    }
    copies.route(others.get((first + 1) % others.size()), member);
    copy.start();
    must(() -> copy.knowsItsLoss() || member.knowsItsLoss());
    must(() -> copy.knowsItsLoss() && !member.knowsItsLoss());
    commit(others);
    copy.crash();
    others.forEach(other -> copies.route(other, member));
    simulation.elapse(LIMIT);

    member.crash();
    member.start();
    commit(others);
    simulation.elapse(SECOND.multipliedBy(3));
    must(() -> !member.knowsItsLoss());
    simulation.counters().add(Counters.Kind.SECOND_PROCESS);
  }

  private void commit(List<SimulatedMember> at) {
    List<Operation> writes = new ArrayList<>();
    long[] nextNanos = {simulation.nowNanos()};
    must(() -> {
      if (simulation.nowNanos() >= nextNanos[0]) {
        nextNanos[0] = simulation.nowNanos() + SECOND.toNanos() / 2;
        at.forEach(node -> writes.add(simulation.operations().propose(node, 16, SECOND)));
      }
      return writes.stream().anyMatch(write -> write.outcome() instanceof Outcome.Committed);
    });
  }

  private void must(BooleanSupplier condition) {
    if (!simulation.await(condition, LIMIT)) {
      throw simulation
          .invariants()
          .violation("L12 the original process outlives its copy", "not within " + LIMIT);
    }
  }
}
