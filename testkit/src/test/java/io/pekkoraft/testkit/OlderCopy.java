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
 * L11: a member is started on an older copy of its disk, and reaches others that know more of it:
 * it is found out, and comes back as a new one.
 */
final class OlderCopy {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** By then others have heard what the member has acknowledged. */
  private static final Duration HEARD = Duration.ofSeconds(1);

  private final Simulator simulation;
  private final SwarmMembers members;
  private final SplittableRandom random;

  OlderCopy(Simulator simulation, SwarmMembers members, long seed) {
    this.simulation = simulation;
    this.members = members;
    this.random = new SplittableRandom(seed);
  }

  /** Nothing else may be wrong. */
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
      return; // nobody writes
    }
    simulation.elapse(HEARD);
    if (!members.mayLose(member)
        || simulation.nodes().stream().noneMatch(SimulatedMember::isLeader)) {
      return; // it is no voter any more, or who led meanwhile has forgotten what it acknowledged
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
