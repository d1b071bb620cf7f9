package io.pekkoraft.testkit;

import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.Recovery;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A scenario that random faults rarely produce. An isolated leader appends many small commands,
 * while the other members commit a few large ones and compact their logs. The old leader then
 * receives a snapshot that ends at the index of one of the old leader's uncommitted entries, but in
 * another term.
 */
final class DeposedLeader {
  private static final long SALT = 0x2BL << 40;
  private static final int TAIL = 200;
  private static final Duration GAP = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long LIMIT_NANOS = 20_000_000_000L;
  private static final long RETURN_NANOS = 150_000_000;

  private final Simulator simulation;
  private final SplittableRandom random;

  DeposedLeader(Simulator simulation, long seed) {
    this.simulation = simulation;
    this.random = new SplittableRandom(seed ^ SALT);
  }

  /** Runs the scenario on a healthy group, and waits until the members have converged. */
  void check() {
    SimulatedMember leader =
        simulation.nodes().stream().filter(SimulatedMember::isLeader).findFirst().orElse(null);
    if (random.nextBoolean() || leader == null || !new HealthyVoters(simulation).isSpare(leader)) {
      return;
    }
    List<SimulatedMember> others = simulation.nodes().stream().filter(n -> n != leader).toList();
    long shared = leader.state().log().lastIndex();
    simulation.noteWorld(leader.id() + " is cut off with a long tail");
    others.forEach(other -> simulation.network().cut(leader.index(), other.index()));
    for (int i = 0; i < TAIL; i++) {
      simulation.operations().propose(leader, Long.BYTES, TIMEOUT);
    }
    writeUntilDropped(others, shared + 1);
    simulation.network().healAll();
    if (random.nextBoolean()) {
      simulation.elapse(Duration.ofNanos(random.nextLong(RETURN_NANOS)));
      leader.crash(); // before, during or after the snapshot's installation
      leader.start();
    }
    new Recovery(simulation).check(() -> {});
  }

  private void writeUntilDropped(List<SimulatedMember> at, long index) {
    long endNanos = simulation.nowNanos() + LIMIT_NANOS;
    while (simulation.nowNanos() < endNanos) {
      for (SimulatedMember node : at) {
        if (node.isLeader()) {
          if (node.state().log().firstIndex() > index + 1) {
            return;
          }
          simulation.operations().propose(node, simulation.settings().maxCommandBytes(), TIMEOUT);
        }
      }
      simulation.elapse(GAP);
    }
  }
}
