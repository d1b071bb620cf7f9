package io.pekkoraft.testkit;

import io.pekkoraft.testkit.engine.SimulatedDisk;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.SwarmMembers;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Checks the liveness property L11: if a member starts from an old copy of its disk, its peers
 * detect this, because they remember that it acknowledged later entries. The member then rejoins
 * with a new incarnation.
 */
final class OlderCopy {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Long enough for the member's acknowledgements to arrive. */
  private static final Duration ACKNOWLEDGEMENT_TIME = Duration.ofSeconds(1);

  private final Simulator simulation;
  private final SwarmMembers members;
  private final SplittableRandom random;

  OlderCopy(Simulator simulation, SwarmMembers members, long seed) {
    this.simulation = simulation;
    this.members = members;
    this.random = new SplittableRandom(seed);
  }

  /** Runs the scenario. The group must be healthy. */
  void check() {
    List<SimulatedMember> able =
        simulation.nodes().stream()
            .filter(node -> node.isRunning() && !node.isLeader() && members.mayLose(node))
            .toList();
    if (able.isEmpty()) {
      return;
    }
    SimulatedMember member = able.get(random.nextInt(able.size()));
    SimulatedDisk older = member.disk().copy();
    long before = member.disk().lastIndex();
    if (!simulation.await(() -> member.disk().lastIndex() > before + 3, LIMIT)) {
      return; // no client is writing
    }
    simulation.elapse(ACKNOWLEDGEMENT_TIME);
    if (!members.mayLose(member)
        || simulation.nodes().stream().noneMatch(SimulatedMember::isLeader)) {
      return; // the member is no longer a voter, or no leader remembers its acknowledgements
    }
    member.crash();
    member.putBack(older);
    simulation.nodes().forEach(node -> simulation.invariants().expectAlarm(node));
    member.start();
    must(member::knowsItsLoss);
    simulation.counters().add(Counters.Kind.OLDER_COPY);
    members.returns(member);
  }

  private void must(BooleanSupplier condition) {
    if (!simulation.await(condition, LIMIT)) {
      throw simulation
          .invariants()
          .violation("L11 an older copy of a disk is found out", "not within " + LIMIT);
    }
  }
}
