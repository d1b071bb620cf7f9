package io.pekkoraft.testkit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulationListener;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * One follower fetches a large snapshot from the other follower. Each test interrupts the transfer
 * after half of the snapshot has arrived.
 */
class InterruptedFetchTest {
  private static final int STATE_BYTES = 64 * 1024;
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final NodeSettings SETTINGS =
      new NodeSettings(
          Duration.ofMillis(100),
          Duration.ofMillis(1000),
          0.1,
          16,
          4096,
          4,
          1024,
          64 * 1024,
          2000,
          512);

  private final Simulator simulation = CheckedSimulator.of(3, SETTINGS, 0, 1, "this test");
  private final Cluster cluster = new Cluster(simulation);
  private final String leader;
  private final String source;
  private final String member;
  private long arrivedBytes;

  InterruptedFetchTest() {
    simulation.workload().enlarge(STATE_BYTES);
    simulation.listen(
        new SimulationListener() {
          @Override
          public void arrived(long flight, SimulatedMember node, Envelope envelope) {
            if (envelope.message() instanceof SnapshotPart part) {
              arrivedBytes += part.bytes().length();
            }
          }
        });
    simulation.nodes().forEach(SimulatedMember::start);
    leader = cluster.awaitLeader();
    source = cluster.others(leader).get(0);
    member = cluster.others(leader).get(1);
    cluster.awaitConverged();
    cluster.crash(member);
    for (int i = 0; i < 60; i++) {
      cluster.commit(leader);
    }
    cluster.elapse(1000);
    cluster.others(member).forEach(name -> cluster.member(name).running().takeSnapshot());
    cluster.elapse(1000);
    cluster.start(member);
    cluster.await("half of the snapshot has arrived", LIMIT, () -> arrivedBytes > STATE_BYTES / 2);
    assertThat(simulation.counters().get(Counters.Kind.FETCH_FROM_FOLLOWER)).isOne();
  }

  private void awaitCaughtUp() {
    long committed = cluster.status(leader).commitIndex();
    cluster.await("it catches up", LIMIT, () -> cluster.appliedIndex(member) >= committed);
  }

  private void damageSnapshot(String name) {
    SimulatedMember node = cluster.member(name);
    String file = requireNonNull(node.state().snapshot()).file();
    requireNonNull(node.disk().file(file))[STATE_BYTES - 1] ^= 1;
  }

  @Test
  void the_fetch_resumes_after_a_restart_of_the_receiver() {
    cluster.restart(member);
    awaitCaughtUp();
    assertThat(arrivedBytes).isLessThan(STATE_BYTES * 11 / 10);
  }

  @Test
  void the_fetch_resumes_after_a_restart_of_the_source() {
    cluster.restart(source);
    awaitCaughtUp();
    assertThat(arrivedBytes).isLessThan(STATE_BYTES * 11 / 10);
  }

  @Test
  void another_member_is_asked_when_the_source_is_gone() {
    cluster.crash(source);
    awaitCaughtUp();
  }

  @Test
  void another_member_is_asked_when_the_source_has_a_damaged_snapshot() {
    damageSnapshot(source);
    awaitCaughtUp();
  }

  /**
   * The group cannot commit until the fetching member catches up. So the leader must replace its
   * unreadable snapshot at the same index, without waiting for a new command to be applied.
   */
  @Test
  void the_leader_replaces_its_unreadable_snapshot_when_no_other_member_can_send_one() {
    cluster.crash(source);
    SimulatedMember node = cluster.member(leader);
    assertThat(node.state().snapshotIndex()).isEqualTo(node.state().commitIndex());
    node.disk().putFile(requireNonNull(node.state().snapshot()).file(), new byte[0]);
    awaitCaughtUp();
  }
}
