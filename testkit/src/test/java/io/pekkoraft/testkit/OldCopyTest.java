package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.testkit.engine.SimulatedDisk;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member starts from an old copy of its data directory, as after restoring a disk backup. */
class OldCopyTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Simulator simulation =
      CheckedSimulator.of(3, 0, RaftTestKit.SETTINGS, 0, 7, "OldCopyTest");
  private SimulatedMember leader;
  private SimulatedMember restored;
  private SimulatedMember third;

  @BeforeEach
  void a_follower_comes_back_without_the_entries_it_acknowledged() {
    simulation.nodes().forEach(SimulatedMember::start);
    simulation.await(
        () -> simulation.nodes().stream().anyMatch(SimulatedMember::isLeader),
        SECOND.multipliedBy(5));
    leader =
        simulation.nodes().stream().filter(SimulatedMember::isLeader).findFirst().orElseThrow();
    restored = simulation.nodes().get((leader.index() + 1) % 3);
    third = simulation.nodes().get((leader.index() + 2) % 3);
    commit(3);
    SimulatedDisk copy = restored.disk().copy();
    commit(20);
    restored.crash();
    restored.putBack(copy);
    simulation.invariants().expectAlarm(leader);
    simulation.elapse(SECOND.multipliedBy(3));
  }

  private void commit(int commands) {
    for (int i = 0; i < commands; i++) {
      Operation operation = simulation.operations().propose(leader, 16, SECOND);
      simulation.await(() -> operation.outcome() != null, SECOND);
      assertThat(operation.outcome()).isInstanceOf(Outcome.Committed.class);
    }
    simulation.elapse(SECOND);
  }

  private void startRestored() {
    restored.start();
    simulation.invariants().expectFailure(restored);
    simulation.elapse(SECOND.multipliedBy(5));
  }

  @Test
  void the_member_fails_and_reports_the_cause_and_the_remedy() {
    startRestored();

    RaftStatus status = restored.status();
    assertThat(status.role()).isEqualTo(RaftStatus.Role.FAILED);
    assertThat(status.reason())
        .startsWith("NEEDS_READMISSION: this member has lost a part of its log")
        .contains("Put back its newest data directory");
  }

  @Test
  void the_leader_raises_one_alarm() {
    startRestored();
    simulation.elapse(SECOND.multipliedBy(20));

    assertThat(simulation.invariants().alarms(leader)).hasSize(1);
  }

  @Test
  void the_member_does_not_vote_even_after_a_restart() {
    startRestored();
    restored.crash();
    leader.crash();
    restored.start();

    simulation.elapse(SECOND.multipliedBy(30));

    assertThat(restored.status().reason()).contains("NEEDS_READMISSION");
    assertThat(third.isLeader()).isFalse();
  }

  @Test
  void a_later_leader_detects_the_old_copy() {
    simulation.invariants().expectAlarm(third);
    simulation.operations().transfer(leader, third.id(), SECOND);
    simulation.await(third::isLeader, SECOND.multipliedBy(5));
    assertThat(third.isLeader()).isTrue();

    startRestored();

    assertThat(restored.status().reason()).contains("NEEDS_READMISSION");
  }

  @Test
  void the_member_neither_votes_nor_acknowledges_if_the_leader_crashes_right_away() {
    restored.start();
    simulation.invariants().expectFailure(restored);
    simulation.elapse(Duration.ofMillis(10));
    long end = restored.disk().lastIndex();
    leader.crash();

    simulation.elapse(SECOND.multipliedBy(30));

    assertThat(restored.disk().lastIndex()).isEqualTo(end).isLessThan(third.disk().lastIndex());
    assertThat(restored.status().reason()).contains("NEEDS_READMISSION");
    assertThat(third.isLeader()).isFalse();
  }

  @Test
  void a_leader_that_restarts_from_an_old_copy_is_detected() {
    SimulatedDisk copy = leader.disk().copy();
    commit(20);
    simulation.invariants().expectAlarm(third);
    leader.crash();
    leader.putBack(copy);
    leader.start();
    simulation.invariants().expectFailure(leader);

    simulation.elapse(SECOND.multipliedBy(10));

    assertThat(leader.status().reason()).contains("NEEDS_READMISSION");
  }

  @Test
  void a_restarted_member_does_not_vote_until_its_peers_have_checked_that_it_is_not_an_old_copy() {
    SimulatedDisk copy = third.disk().copy();
    third.crash();
    third.start();
    simulation.elapse(SECOND.multipliedBy(3));
    third.crash();
    third.putBack(copy);
    leader.crash();
    simulation.network().cut(leader.index(), third.index());
    third.start();
    leader.start();
    simulation.elapse(SECOND.multipliedBy(3)); // neither member can reach a peer
    simulation.invariants().expectFailure(third);
    simulation.network().healAll();

    simulation.elapse(SECOND.multipliedBy(10));

    assertThat(leader.isLeader()).isFalse();
    assertThat(third.status().reason()).contains("NEEDS_READMISSION");
  }

  @Test
  void the_old_copy_is_detected_even_after_the_leader_has_compacted_the_lost_entries() {
    for (int i = 0; i < 100 && leader.state().snapshotIndex() <= 23; i++) {
      commit(20);
    }
    assertThat(leader.state().log().base().index()).isGreaterThan(23);

    startRestored();

    assertThat(restored.status().reason()).contains("NEEDS_READMISSION");
  }
}
