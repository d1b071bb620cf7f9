package io.pekkoraft.testkit;

import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.SwarmWorld;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * Upgrades the state machine during a random run. Members restart in random order with version 2
 * and later version 3, and are sometimes downgraded to version 1. After the faults, all members get
 * the newest version, which must then take effect.
 */
final class RollingUpgrade {
  private static final int ONE_OF = 19;
  private static final int NEWEST = 3;
  private static final int SELDOM = 6;
  private static final long MOST_GAP_NANOS = 6_000_000_000L;

  private final Simulator simulation;
  private final SwarmWorld world;
  private final SplittableRandom random;
  private int restarts;

  RollingUpgrade(Simulator simulation, SwarmWorld world, long seed) {
    this.simulation = simulation;
    this.world = world;
    this.random = new SplittableRandom(seed * 37 + 4);
  }

  /** Returns whether the seed's run includes an upgrade. */
  static boolean isIn(long seed) {
    return seed % ONE_OF == 0;
  }

  void begin() {
    world.later(random.nextLong(MOST_GAP_NANOS), this::next);
  }

  private void next() {
    int member = random.nextInt(simulation.nodes().size());
    boolean all = ++restarts > 3 * simulation.nodes().size();
    int version = random.nextInt(SELDOM) == 0 ? 1 : all ? NEWEST : 2;
    simulation.workload().upgrade(simulation.nodes().get(member).id(), version);
    restart(simulation.nodes().get(member));
    begin();
  }

  private static void restart(SimulatedMember node) {
    if (node.isRunning() && !node.isPaused()) {
      node.crash();
      node.start();
    }
  }

  /** Upgrades all members. Call this after the faults have ended. */
  void finish() {
    simulation.workload().upgradeAll(NEWEST);
    simulation.nodes().forEach(RollingUpgrade::restart);
  }

  /** Checks that the newest version takes effect, unless a permanently failed member blocks it. */
  void check() {
    boolean whole =
        simulation.nodes().stream().noneMatch(node -> simulation.isMember(node) && node.isOut());
    if (whole && !simulation.await(this::isInForce, Duration.ofSeconds(20))) {
      throw simulation
          .invariants()
          .violation("L14 a version that all members support takes effect", "not within 20 s");
    }
  }

  private boolean isInForce() {
    return simulation.nodes().stream()
        .filter(simulation::isMember)
        .allMatch(node -> node.member().witness() || node.status().version() == NEWEST);
  }
}
