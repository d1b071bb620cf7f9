package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Tries all 1,024 ways to cut some of the links between five members, each for 20 seconds. A graph
 * is the set of links that remain. L1 to L7 are the labels of the simulator's liveness checks.
 *
 * <ul>
 *   <li>A leader that still reaches a quorum keeps its term and commits in every second (L7).
 *   <li>Otherwise, if another member can win an election, a successor is elected in time and stays
 *       the leader (L1, L2, L7). This case runs once with equal logs, and once after a command that
 *       reached at most one follower.
 *   <li>If no member can win, only safety is checked.
 * </ul>
 *
 * <p>In the last two cases, the group must recover when the links heal (L1 to L5).
 */
@Tag("sweep")
class EveryPartialPartitionTest {
  private static final int MEMBERS = 5;
  private static final int LINKS = MEMBERS * (MEMBERS - 1) / 2;
  private static final int SECONDS = 20;

  /** All graphs use one seed, so they have the same leader when the links are cut. */
  private static final long SEED = 1;

  /** Long enough to replicate a command, but too short for an election. */
  private static final Duration REPLICATION_TIME = Duration.ofMillis(100);

  private int undisturbed;
  private int lost;
  private int replaced;
  private int replacedWithNewerLogs;

  @Test
  void no_partial_partition_disturbs_a_leader_that_keeps_a_quorum() {
    for (int graph = 0; graph < 1 << LINKS; graph++) {
      play(MEMBERS, graph, false);
    }
    report("Stable partial partitions", "undirected graphs on five members", "a quorum");
    assertThat(undisturbed + lost).isEqualTo(1024);
    assertThat(undisturbed).as("the leader keeps at least two of its four links").isEqualTo(704);
    assertThat(replaced).as("another member has at least two links").isEqualTo(320 - 26);
    assertThat(replacedWithNewerLogs)
        .as("graphs in which another member can win although the logs differ")
        .isEqualTo(54 + 4 * 60);
  }

  /** Cuts each direction separately. The 4,096 graphs are too many to run in every build. */
  @Test
  @EnabledIfSystemProperty(named = "raft.directed", matches = "true")
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void no_one_way_cut_disturbs_a_leader_that_keeps_a_quorum_both_ways() {
    for (int graph = 0; graph < 1 << 12; graph++) {
      play(4, graph, true);
    }
    report("Stable one-way partitions", "directed graphs on four members", "a quorum, both ways");
    assertThat(undisturbed + lost).isEqualTo(4096);
    assertThat(undisturbed)
        .as("the leader keeps two or three of its three links, in both directions")
        .isEqualTo(64 * 10);
    assertThat(replaced).isPositive();
    assertThat(replacedWithNewerLogs).isPositive();
  }

  private void report(String title, String graphs, String quorum) {
    QualityFigures.of(title)
        .add(graphs, undisturbed + lost)
        .add("in which the leader keeps " + quorum, undisturbed)
        .add("seconds of each, with writes", SECONDS)
        .add("changes of leaders in them", 0)
        .add("in which the leader loses its quorum and is replaced in time", replaced)
        .add("the same with unequal logs", replacedWithNewerLogs)
        .write();
  }

  private void play(int members, int graph, boolean directed) {
    Run run = new Run(members, graph, directed);
    if (run.partition.reachesQuorum(run.leader)) {
      run.partition.holds(run.leader, SECONDS);
      undisturbed++;
      return;
    }
    lost++;
    replaced += run.isLeaderReplaced() ? 1 : 0;
    Run busy = new Run(members, graph, directed);
    busy.simulation.operations().propose(busy.leader, 16, Duration.ofSeconds(1));
    busy.simulation.elapse(REPLICATION_TIME);
    replacedWithNewerLogs += busy.isLeaderReplaced() ? 1 : 0;
  }

  /** A group that elects a leader, converges, and then keeps only the links of a graph. */
  private static final class Run {
    final Simulator simulation;
    final PartialPartition partition;
    final SimulatedMember leader;

    Run(int members, int graph, boolean directed) {
      simulation =
          CheckedSimulator.of(members, Cluster.SETTINGS, 0, SEED, "the graph of links " + graph);
      simulation.nodes().forEach(SimulatedMember::start);
      assertThat(
              simulation.await(
                  () -> simulation.nodes().stream().anyMatch(SimulatedMember::isLeader),
                  Cluster.ELECTION_LIMIT))
          .isTrue();
      leader =
          simulation.nodes().stream().filter(SimulatedMember::isLeader).findFirst().orElseThrow();
      partition = new PartialPartition(simulation, graph);
      partition.holds(leader, 1);
      cut(graph, directed);
    }

    /** Cuts each link whose bit is 0. A directed graph has one bit for each direction. */
    private void cut(int graph, boolean directed) {
      int link = 0;
      for (SimulatedMember one : simulation.nodes()) {
        for (SimulatedMember other : simulation.nodes()) {
          if (other.index() > one.index() || (directed && other != one)) {
            if ((graph >> link++ & 1) == 0) {
              simulation.network().cutOneWay(one.index(), other.index());
              if (!directed) {
                simulation.network().cutOneWay(other.index(), one.index());
              }
            }
          }
        }
      }
    }

    /**
     * Returns whether another member can win an election. If so, checks that a successor is elected
     * and stays the leader.
     */
    boolean isLeaderReplaced() {
      boolean replaced = partition.canAnybodyWin();
      if (replaced) {
        SimulatedMember next = partition.awaitLeader();
        assertThat(next).isNotEqualTo(leader);
        partition.holds(next, SECONDS);
      } else {
        simulation.elapse(Duration.ofSeconds(SECONDS));
      }
      simulation.network().healAll();
      new Recovery(simulation).check(() -> {});
      return replaced;
    }
  }
}
