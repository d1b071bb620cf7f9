package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member is moved by copying its data directory, and then its old process is started again. Two
 * processes now have the same id, and each of the other members talks to one of them.
 */
class CopiedMemberTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Simulator simulation =
      CheckedSimulator.of(3, 1, RaftTestKit.SETTINGS, 0, 7, "CopiedMemberTest");
  private final SimulatedMember a = simulation.nodes().get(0);
  private final SimulatedMember b = simulation.nodes().get(1);
  private final SimulatedMember c = simulation.nodes().get(2);
  private SimulatedMember moved;

  @BeforeEach
  void member_a_is_moved_and_only_member_b_knows_its_new_address() {
    simulation.nodes().forEach(SimulatedMember::start);
    assertThat(commits(b)).isTrue();
    a.crash();
    moved = simulation.network().copies().copy(a);
    b.crash();
    simulation.network().copies().route(b, moved);
    moved.start();
    b.start();
    assertThat(commits(b)).isTrue();
  }

  /** Proposes a command through a member, with retries, and returns whether it was committed. */
  private boolean commits(SimulatedMember at) {
    for (int attempt = 0; attempt < 60; attempt++) {
      Operation operation = simulation.operations().propose(at, 16, SECOND);
      simulation.await(() -> operation.outcome() != null, SECOND.multipliedBy(2));
      if (operation.outcome() instanceof Outcome.Committed) {
        return true;
      }
      simulation.elapse(Duration.ofMillis(100));
    }
    return false;
  }

  private void splitInHalves() {
    simulation.network().cut(b.index(), c.index());
    simulation.network().cut(b.index(), a.index());
    simulation.network().cut(moved.index(), c.index());
    simulation.network().cut(moved.index(), a.index());
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 100, 1000, 5000, 20_000})
  void the_halves_of_a_split_do_not_both_commit(int millisTogether) {
    a.start();
    simulation.elapse(Duration.ofMillis(millisTogether));

    splitInHalves();

    boolean left = commits(b);
    boolean right = commits(c);
    assertThat(left && right).isFalse();
  }

  @Test
  void the_moved_process_keeps_running_and_the_old_one_stops_permanently() {
    a.start();
    simulation.elapse(SECOND.multipliedBy(2));

    assertThat(a.status().role()).isEqualTo(RaftStatus.Role.FAILED);
    assertThat(a.status().reason())
        .contains("another process is 'a'")
        .contains("this one has stopped for good");
    assertThat(moved.status().role()).isNotEqualTo(RaftStatus.Role.FAILED);
    a.crash();
    a.start();
    simulation.elapse(SECOND.multipliedBy(2));
    assertThat(a.status().role()).isEqualTo(RaftStatus.Role.FAILED);
  }

  @Test
  void the_remaining_process_counts_towards_the_majority_even_after_a_restart() {
    a.start();
    simulation.elapse(SECOND.multipliedBy(20));
    a.crash();
    simulation.network().copies().route(c, moved);
    simulation.elapse(SECOND);
    c.crash();
    assertThat(commits(b)).isTrue();

    moved.crash();
    moved.start();

    assertThat(commits(b)).isTrue();
    assertThat(moved.status().role()).isNotEqualTo(RaftStatus.Role.FAILED);
  }

  @Test
  void if_the_other_members_lack_a_majority_both_processes_keep_running_and_report_the_conflict() {
    makeLeader(moved);
    a.start();
    simulation.elapse(Duration.ofMillis(50));
    c.crash();
    simulation.elapse(SECOND);

    for (SimulatedMember process : List.of(a, moved)) {
      assertThat(process.isRunning()).isTrue();
      assertThat(process.status().leader()).isNull();
      assertThat(process.status().reason())
          .contains("another process calls itself a too")
          .contains("Stop the one that should not run");
    }
  }

  @Test
  void each_process_raises_only_one_alarm_about_the_duplicate() {
    a.start();
    simulation.elapse(SECOND.multipliedBy(60));

    for (SimulatedMember process : List.of(a, moved, b, c)) {
      assertThat(simulation.invariants().alarms(process)).hasSize(1);
    }
  }

  @Test
  void the_group_keeps_committing_and_counts_the_member_again_once_the_duplicate_stops() {
    a.start();
    simulation.elapse(SECOND);
    assertThat(commits(b)).isTrue();

    a.crash();
    simulation.network().copies().route(c, moved);
    simulation.elapse(SECOND.multipliedBy(20));
    assertThat(moved.status().reason()).isEmpty();

    c.crash();
    assertThat(commits(b)).isTrue();
  }

  @Test
  void a_leader_steps_down_when_another_process_has_its_id() {
    makeLeader(moved);

    a.start();
    simulation.elapse(Duration.ofMillis(50));

    assertThat(moved.isLeader()).isFalse();
    assertThat(commits(b)).isTrue();
  }

  @Test
  void a_duplicate_that_receives_no_messages_is_detected_too() {
    simulation.network().copies().route(c, moved);
    makeLeader(moved);

    a.start();
    simulation.elapse(SECOND.multipliedBy(40));

    assertThat(moved.status().reason()).contains("another process calls itself a too");
    assertThat(commits(b)).isTrue();
  }

  private void makeLeader(SimulatedMember process) {
    for (int i = 0; i < 100 && !process.isLeader(); i++) {
      SimulatedMember leader = b.isLeader() ? b : c;
      if (leader.isLeader()) {
        simulation.operations().transfer(leader, process.id(), SECOND);
      }
      simulation.elapse(SECOND);
    }
    assertThat(process.isLeader()).isTrue();
  }
}
