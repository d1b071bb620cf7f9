package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Singleton failover in a group of three members with the default timeouts. */
@Tag("slow")
class CoordinationScenarioTest {
  private static final int SEEDS = 60;
  private static final String NAME = "singleton/0";

  private static CoordinationSimulation world(long seed, int others, int singletons) {
    return world(seed, others, singletons, new CoordinationFaults());
  }

  private static CoordinationSimulation world(
      long seed, int others, int singletons, CoordinationFaults faults) {
    NodeSettings settings =
        new NodeSettings(
            Duration.ofMillis(50),
            Duration.ofMillis(500),
            0.1,
            64,
            64 * 1024,
            16,
            64 * 1024,
            1 << 20,
            1 << 20,
            4096);
    CoordinationSimulation world =
        new CoordinationSimulation(
            3, others, singletons, settings, 0.1, seed, "seed " + seed, faults);
    world.start();
    return world;
  }

  private static void await(CoordinationSimulation world, String name, long afterNanos) {
    assertThat(
            world
                .simulation()
                .await(
                    () -> world.checks().lastHandledNanos(name) > afterNanos,
                    Duration.ofSeconds(20)))
        .as("%s acts", name)
        .isTrue();
  }

  private static SimulatedMember holder(CoordinationSimulation world) {
    for (SimulatedSession session : world.sessions()) {
      if (session.holds(NAME) && session.machine() instanceof MemberMachine member) {
        return member.node();
      }
    }
    throw new AssertionError("no member holds " + NAME);
  }

  @Test
  void without_faults_one_instance_keeps_handling_messages() {
    CoordinationSimulation world = world(1, 1, 1);
    await(world, NAME, 0);
    long token = world.checks().newestToken(NAME);
    long handlers = world.checks().counts().handlers;
    world.simulation().elapse(Duration.ofSeconds(20));
    assertThat(world.checks().newestToken(NAME)).isEqualTo(token);
    assertThat(world.checks().counts().handlers - handlers).isGreaterThan(200);
  }

  @Test
  void an_instance_that_is_cut_off_stops_before_its_successor_starts() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      CoordinationSimulation world = holderIsCutOff(seed, new CoordinationFaults());
      assertThat(world.checks().counts().instances).isGreaterThanOrEqualTo(2);
    }
  }

  /**
   * Isolates the lease holder while its instance of the singleton handles messages continuously.
   */
  static CoordinationSimulation holderIsCutOff(long seed, CoordinationFaults faults) {
    CoordinationSimulation world = world(seed, 0, 1, faults);
    world.setLongestGap(1_000_000);
    await(world, NAME, 0);
    world.simulation().elapse(Duration.ofSeconds(2));
    SimulatedMember holder = holder(world);
    for (SimulatedMember other : world.simulation().nodes()) {
      if (other != holder) {
        world.simulation().network().cut(holder.index(), other.index());
      }
    }
    world.simulation().elapse(Duration.ofSeconds(3));
    return world;
  }

  @Test
  void a_delayed_revocation_by_a_former_leader_does_not_affect_a_renewed_lease() {
    for (long seed = 1; seed <= 10; seed++) {
      CoordinationSimulation world = decisionOutlivesItsLeader(seed, new CoordinationFaults());
      await(world, NAME, world.simulation().nowNanos());
    }
  }

  /**
   * The leader decides to revoke the lease of an isolated holder, but its command is delayed.
   * Before the command is proposed, the network heals and a new leader renews the lease.
   */
  static CoordinationSimulation decisionOutlivesItsLeader(long seed, CoordinationFaults faults) {
    CoordinationSimulation world = world(seed, 0, 1, faults);
    Simulator simulation = world.simulation();
    world.setLongestGap(1_000_000);
    await(world, NAME, 0);
    simulation.elapse(Duration.ofSeconds(2));
    SimulatedMember holder = holder(world);
    List<SimulatedMember> others = simulation.nodes().stream().filter(n -> n != holder).toList();
    handOver(simulation, others.get(0));
    simulation.elapse(Duration.ofSeconds(2));

    world.delayNextProposal(Duration.ofSeconds(2).toNanos());
    others.forEach(other -> simulation.network().cut(holder.index(), other.index()));
    assertThat(simulation.await(() -> !world.awaitsProposalToDelay(), Duration.ofSeconds(20)))
        .isTrue();
    simulation.network().healAll();
    handOver(simulation, others.get(1));
    simulation.elapse(Duration.ofSeconds(4));
    return world;
  }

  private static void handOver(Simulator simulation, SimulatedMember successor) {
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isLeader() && node != successor) {
        simulation.operations().transfer(node, successor.id(), Duration.ofSeconds(2));
      }
    }
    assertThat(simulation.await(successor::isLeader, Duration.ofSeconds(20))).isTrue();
  }

  /**
   * Crashes the lease holder, and returns the time until its successor handles a message. {@code
   * leads} says whether the holder should be the leader. If the seed produces the other case, the
   * method returns -1.
   */
  private static long millisToSuccessor(long seed, boolean leads) {
    CoordinationSimulation world = world(seed, 0, 1);
    Simulator simulation = world.simulation();
    await(world, NAME, 0);
    simulation.elapse(Duration.ofSeconds(5));
    if (holder(world).isLeader() != leads) {
      return -1;
    }
    long token = world.checks().newestToken(NAME);
    long crashed = simulation.nowNanos();
    holder(world).crash();
    simulation.await(() -> world.checks().newestToken(NAME) > token, Duration.ofSeconds(20));
    assertThat(world.checks().newestToken(NAME)).isGreaterThan(token);
    return (simulation.nowNanos() - crashed) / 1_000_000;
  }

  private static List<Long> overSeeds(boolean leads) {
    List<Long> millis = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      long one = millisToSuccessor(seed, leads);
      if (one >= 0) {
        millis.add(one);
      }
    }
    millis.sort(null);
    System.out.printf(
        "the instance's machine crashes, %s: back after %d ms (median), %d ms (longest of %d)%n",
        leads ? "which leads the group as well" : "which does not lead the group",
        millis.get(millis.size() / 2),
        millis.get(millis.size() - 1),
        millis.size());
    return millis;
  }

  @Test
  void a_successor_acts_within_a_second_when_the_leader_stays_up() {
    List<Long> millis = overSeeds(false);
    assertThat(millis.get(millis.size() - 1)).isLessThan(1_000);
  }

  @Test
  void the_median_failover_is_under_a_second_when_the_holder_is_also_the_leader() {
    List<Long> millis = overSeeds(true);
    assertThat(millis.get(millis.size() / 2)).isLessThan(1_000);
  }
}
