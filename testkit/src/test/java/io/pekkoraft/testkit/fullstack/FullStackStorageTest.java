package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.fullstack.FaultyJournal.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests members with failing or slow storage, and the recovery of a long log. As in all full-stack
 * tests, the kit checks that every vote and entry that a member confirms in a message is on that
 * member's disk.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FullStackStorageTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static RaftStatus status(FullStackCluster cluster, String name) {
    CompletableFuture<RaftStatus> answer = cluster.group(name).status().toCompletableFuture();
    cluster.await("a status", Duration.ofSeconds(2), answer::isDone);
    return answer.join();
  }

  private static Outcome propose(FullStackCluster cluster, String name) {
    CompletableFuture<Outcome> answer =
        cluster.group(name).propose(new byte[] {1}, TIMEOUT).toCompletableFuture();
    cluster.await("an answer", TIMEOUT.plusSeconds(1), answer::isDone);
    return answer.join();
  }

  /** Returns a list that collects the messages that a member sends from now on. */
  private static List<Flight> sent(FullStackCluster cluster, String name) {
    List<Flight> sent = new ArrayList<>();
    cluster
        .world()
        .network()
        .onSend(flight -> {
          if (flight.from().name().equals(name)) {
            sent.add(flight);
          }
        });
    return sent;
  }

  private static void assertFailed(FullStackCluster cluster, String name, String why) {
    cluster.await(
        "the failure of " + name,
        Duration.ofSeconds(2),
        () -> status(cluster, name).role() == RaftStatus.Role.FAILED);
    List<Flight> sent = sent(cluster, name);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(sent).as("a failed member sends no messages").isEmpty();
    assertThat(status(cluster, name).reason()).contains(why);
    assertThat(cluster.group(name).leadership()).isNull();
    assertThat(propose(cluster, name)).isInstanceOf(Outcome.MemberFailed.class);
  }

  @Test
  void a_failed_flush_takes_the_leader_out_of_service_until_it_is_restarted() {
    FullStackCluster cluster = FullStackCluster.of(3, 11, RegisterMachine::new);
    cluster.commit(new byte[] {7}, TIMEOUT);
    String leader = cluster.awaitLeader();
    cluster.machine(leader).disk().failFlushAfter(0);
    propose(cluster, leader);
    assertFailed(cluster, leader, "the flush failed");

    cluster.awaitLeaderAmong(cluster.others(leader));
    cluster.commit(new byte[] {8}, TIMEOUT);
    cluster.machine(leader).kill();
    cluster.start(leader);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(status(cluster, leader).role()).isEqualTo(RaftStatus.Role.FOLLOWER);
    assertThat(((RegisterMachine) cluster.stateMachine(leader)).value()).containsExactly(8);
  }

  @Test
  void a_failed_directory_flush_takes_the_member_out_of_service_until_it_is_restarted() {
    FullStackCluster cluster = FullStackCluster.of(3, 21, RegisterMachine::new);
    cluster.commit(new byte[] {7}, TIMEOUT);
    String follower = cluster.others(cluster.awaitLeader()).get(0);
    cluster.machine(follower).kill();
    cluster.machine(follower).disk().failDirectorySyncAfter(0);
    cluster.start(follower);
    assertFailed(cluster, follower, "the flush of the directory failed");
    cluster.machine(follower).kill();
    cluster.start(follower);
    cluster.commit(new byte[] {8}, TIMEOUT);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(((RegisterMachine) cluster.stateMachine(follower)).value()).containsExactly(8);
  }

  @Test
  void a_test_cannot_change_the_files_of_a_running_process() {
    FullStackCluster cluster = FullStackCluster.of(1, 22, RegisterMachine::new);
    cluster.commit(new byte[] {7}, TIMEOUT);
    Disk disk = cluster.machine("a").disk();
    Disk.Copy backup = disk.copy();
    List<ThrowingCallable> changes =
        List.of(disk::settle, disk::damage, disk::wipe, () -> disk.putBack(backup));
    assertThat(changes)
        .allSatisfy(change -> assertThatThrownBy(change).hasMessageContaining("a runs"));
    cluster.machine("a").kill();
    disk.wipe();
    assertThatThrownBy(disk::damage).hasMessageContaining("no log on the disk");
  }

  private static FullStackCluster faulty(long seed, Fault fault, int after) {
    FullStackCluster cluster =
        FullStackCluster.in(
            VirtualWorld.of(seed),
            3,
            Cluster.SETTINGS,
            ConfigFactory.empty(),
            RegisterMachine::new);
    cluster.overrides("a", FaultyJournal.config(fault, after));
    cluster.names().forEach(cluster::start);
    return cluster;
  }

  @ParameterizedTest
  @EnumSource(
      value = Fault.class,
      names = {"WRITE_FAILS", "EVENT_REJECTED"})
  void a_failed_or_rejected_write_fails_the_member(Fault fault) {
    FullStackCluster cluster = faulty(12, fault, 2);
    for (byte i = 0; i < 5; i++) {
      cluster.commit(new byte[] {i}, TIMEOUT);
    }
    assertFailed(cluster, "a", "injected: not written");
    cluster.commit(new byte[] {8}, TIMEOUT);
  }

  @Test
  void a_member_whose_journal_cannot_be_replayed_takes_no_part() {
    FullStackCluster cluster = faulty(13, Fault.REPLAY_FAILS, 0);
    cluster.commit(new byte[] {8}, TIMEOUT);
    assertFailed(cluster, "a", "injected: unreadable");
  }

  private static FullStackCluster withSlowFollower(long seed, Config ofFollower) {
    FullStackCluster cluster =
        FullStackCluster.in(
            VirtualWorld.of(seed),
            3,
            Cluster.SETTINGS,
            ConfigFactory.empty(),
            RegisterMachine::new);
    cluster.overrides("a", ofFollower);
    cluster.names().forEach(cluster::start);
    if (cluster.awaitLeader().equals("a")) {
      cluster.group("a").transferLeadership(null, TIMEOUT);
      cluster.awaitLeaderAmong(List.of("b", "c"));
    }
    Duration slow = Duration.ofSeconds(20);
    cluster.machine("a").disk().setLatency(slow, slow);
    cluster.commit(new byte[] {8}, TIMEOUT);
    return cluster;
  }

  @Test
  void a_circuit_breaker_timeout_fails_the_member() {
    String journal = "pekko-raft.persistence.journal.";
    String breaker = journal + "circuit-breaker.";
    FullStackCluster cluster =
        withSlowFollower(
            14,
            ConfigFactory.parseMap(
                Map.of(
                    breaker + "max-failures",
                    1,
                    breaker + "call-timeout",
                    "2s",
                    journal + "direct-replies",
                    false)));
    cluster.elapse(Duration.ofMinutes(2)); // each of the journal's disk calls takes 20 s
    assertFailed(cluster, "a", "Circuit Breaker Timed out");
  }

  @Test
  void without_a_circuit_breaker_a_stalled_disk_only_delays_its_member() {
    FullStackCluster cluster = withSlowFollower(18, ConfigFactory.empty());
    cluster.elapse(Duration.ofMinutes(1));
    cluster.machine("a").disk().heal();
    cluster.elapse(Duration.ofMinutes(1));
    assertThat(status(cluster, "a").role()).isEqualTo(RaftStatus.Role.FOLLOWER);
    assertThat(((RegisterMachine) cluster.stateMachine("a")).value()).containsExactly(8);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_leader_whose_disk_takes_seconds_stays_the_leader(int seconds) {
    FullStackCluster cluster = FullStackCluster.of(3, 15, RegisterMachine::new);
    String leader = cluster.awaitLeader();
    Duration slow = Duration.ofSeconds(seconds);
    cluster.machine(leader).disk().setLatency(slow, slow);
    long term = cluster.checks().highestTerm();
    for (byte i = 0; i < 4; i++) {
      // In the simulation, a slow disk also delays the state machine and thus the reply.
      cluster.commit(new byte[] {i}, slow.multipliedBy(4));
    }
    assertThat(cluster.leader()).isEqualTo(leader);
    assertThat(cluster.checks().highestTerm()).isEqualTo(term);
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "state-machine", "snapshot-parts"})
  void a_member_fails_when_one_of_its_child_actors_stops(String helper) {
    FullStackCluster cluster = FullStackCluster.of(3, 16, RegisterMachine::new);
    cluster.commit(new byte[] {7}, TIMEOUT);
    String leader = cluster.awaitLeader();
    cluster
        .machine(leader)
        .run(() -> {
          ActorSelection there =
              Adapter.toClassic(cluster.system(leader))
                  .actorSelection("/system/pekko-raft-group/" + helper);
          there.tell(PoisonPill.getInstance(), null);
        });
    assertFailed(cluster, leader, "the actor " + helper + " has stopped");
    cluster.awaitLeaderAmong(cluster.others(leader));
  }

  /**
   * Kills a process and makes its pending writes durable. Also tells the invariant checks to expect
   * a loss of data, because the caller will change the files.
   */
  private static Disk turnedOff(FullStackCluster cluster, String name) {
    Machine machine = cluster.machine(name);
    cluster.disks().look(machine);
    machine.kill();
    machine.disk().settle();
    cluster.disks().lost(machine, "a test has changed its files");
    return machine.disk();
  }

  @Test
  void a_member_whose_newest_batch_is_damaged_says_so_and_the_others_go_on() {
    FullStackCluster cluster = FullStackCluster.of(3, 19, RegisterMachine::new);
    cluster.commit(new byte[] {7}, TIMEOUT);
    String follower = cluster.others(cluster.awaitLeader()).get(0);
    Disk disk = turnedOff(cluster, follower);
    disk.damage();
    cluster.start(follower);
    assertFailed(cluster, follower, "NEEDS_REPAIR");
    cluster.commit(new byte[] {8}, TIMEOUT);
  }

  @Test
  void a_member_whose_files_are_gone_never_votes_again_and_the_others_go_on() {
    FullStackCluster cluster = FullStackCluster.of(3, 20, RegisterMachine::new);
    cluster.commit(new byte[] {7}, TIMEOUT);
    String leader = cluster.awaitLeader();
    turnedOff(cluster, leader).wipe();
    cluster.start(leader);
    assertFailed(cluster, leader, "NEEDS_READMISSION");
    cluster.commit(new byte[] {8}, TIMEOUT);
  }

  @Test
  void all_members_recover_a_long_log_with_snapshots_after_a_power_loss() {
    NodeSettings settings =
        new NodeSettings(
            Duration.ofMillis(100),
            Duration.ofMillis(1000),
            0.1,
            64,
            16 * 1024,
            4,
            1024,
            64 * 1024,
            32 * 1024,
            4 * 1024);
    Config small =
        ConfigFactory.parseMap(Map.of("pekko-raft.persistence.journal.segment-size", "32 KiB"));
    FullStackCluster cluster =
        FullStackCluster.in(VirtualWorld.of(17), 3, settings, small, RegisterMachine::new);
    cluster.names().forEach(cluster::start);
    for (int round = 0; round < 20; round++) {
      List<CompletableFuture<Outcome>> answers = new ArrayList<>();
      String leader = cluster.awaitLeader();
      for (int i = 0; i < 100; i++) {
        byte[] command = new byte[64];
        command[0] = (byte) i;
        command[1] = (byte) round;
        answers.add(cluster.group(leader).propose(command, TIMEOUT).toCompletableFuture());
      }
      cluster.await(
          "a hundred answers", TIMEOUT, () -> answers.stream().allMatch(CompletableFuture::isDone));
      assertThat(answers).allMatch(answer -> answer.join() instanceof Outcome.Committed);
    }
    long applied = cluster.history().lastApplied();
    cluster.world().losePower();
    cluster.names().forEach(cluster::start);
    cluster.awaitLeader();
    cluster.await(
        "all members catch up",
        Duration.ofSeconds(5),
        () -> cluster.names().stream().allMatch(name -> cluster.appliedIndex(name) == applied));
    for (String name : cluster.names()) {
      RaftStatus status = status(cluster, name);
      assertThat(status.snapshotIndex()).isGreaterThan(applied / 2);
      assertThat(status.firstIndex()).isEqualTo(status.snapshotIndex() + 1);
    }
  }
}
