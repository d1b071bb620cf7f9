package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members with the default timeouts are paused repeatedly, for 100 to 400 ms. */
@Tag("slow")
class ShortPausesTest {
  private static final int SEEDS = Integer.getInteger("raft.pauses.seeds", 20);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private static Simulator startWithLeader(long seed) {
    Simulator simulation =
        CheckedSimulator.of(3, NodeSettings.DEFAULTS, 0, seed, "ShortPausesTest, seed " + seed);
    simulation.nodes().forEach(SimulatedMember::start);
    assertThat(simulation.await(() -> leaders(simulation) == 1, Duration.ofSeconds(10))).isTrue();
    simulation.elapse(Duration.ofSeconds(1));
    return simulation;
  }

  private static long leaders(Simulator simulation) {
    return simulation.nodes().stream().filter(SimulatedMember::isLeader).count();
  }

  private static SimulatedMember leader(Simulator simulation) {
    return simulation.nodes().stream().filter(SimulatedMember::isLeader).findFirst().orElseThrow();
  }

  @Test
  void short_pauses_cause_no_election() {
    long elections = 0;
    long pauses = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulator simulation = startWithLeader(seed);
      long before = simulation.counters().get(Counters.Kind.ELECTION);
      new ShortPauses(simulation, new SplittableRandom(seed), 100, 400, 1_000).begin();
      simulation.elapse(MINUTE);
      elections += simulation.counters().get(Counters.Kind.ELECTION) - before;
      pauses += simulation.counters().get(Counters.Kind.PAUSE);
    }
    System.out.printf("%d minutes, %d pauses, %d elections%n", SEEDS, pauses, elections);
    assertThat(elections).isZero();
  }

  /**
   * The time allowed for stepping down covers ten heartbeats, even if a pause delays each of them.
   */
  @Test
  void a_leader_that_receives_no_replies_steps_down_despite_its_pauses() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulator simulation = startWithLeader(seed);
      SimulatedMember leader = leader(simulation);
      new ShortPauses(simulation, new SplittableRandom(seed), 100, 400, 200).begin();
      for (SimulatedMember other : simulation.nodes()) {
        if (other != leader) {
          simulation.network().cutOneWay(other.index(), leader.index());
        }
      }
      assertThat(simulation.await(() -> !leader.isLeader(), Duration.ofMillis(10 * (50 + 400))))
          .as("seed %d", seed)
          .isTrue();
    }
  }
}
