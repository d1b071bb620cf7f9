package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.testkit.engine.SimulatedDisk;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A member returns on an older copy of its disk while the leader is down, and meets a member that
 * has missed the same writes. The two are a majority, and must not elect a leader.
 */
class OlderCopyElectionTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration RENEWAL = RaftTestKit.SETTINGS.electionTimeout().multipliedBy(12);

  private final Simulator simulation =
      CheckedSimulator.of(3, 0, RaftTestKit.SETTINGS, 0, 7, "OlderCopyElectionTest");
  private SimulatedMember leader;
  private SimulatedMember restored;
  private SimulatedMember absent;

  @BeforeEach
  void a_group_has_a_leader() {
    simulation.nodes().forEach(SimulatedMember::start);
    leader = awaitLeader();
    restored = simulation.nodes().get((leader.index() + 1) % 3);
    absent = simulation.nodes().get((leader.index() + 2) % 3);
    commit(3);
  }

  private SimulatedMember awaitLeader() {
    simulation.await(() -> !leaders().isEmpty(), SECOND.multipliedBy(20));
    assertThat(leaders()).hasSize(1);
    return leaders().get(0);
  }

  private List<SimulatedMember> leaders() {
    return simulation.nodes().stream().filter(SimulatedMember::isLeader).toList();
  }

  private void commit(int commands) {
    for (int i = 0; i < commands; i++) {
      Operation operation = simulation.operations().propose(awaitLeader(), 16, SECOND);
      simulation.await(() -> operation.outcome() != null, SECOND);
      assertThat(operation.outcome()).isInstanceOf(Outcome.Committed.class);
    }
  }

  /** Confirms writes on the leader and one follower, stops both, and puts the copy back. */
  private void loseWritesTo(SimulatedDisk copy) {
    commit(20);
    leader.crash();
    restored.crash();
    restored.putBack(copy);
    simulation.invariants().expectFailure(restored);
  }

  private void assertThatTheGroupWaitsForTheLeader() {
    simulation.elapse(SECOND.multipliedBy(30));
    assertThat(leaders()).isEmpty();

    leader.start();

    assertThat(awaitLeader()).isSameAs(leader);
    simulation.elapse(SECOND.multipliedBy(5));
    assertThat(restored.status().reason()).contains("NEEDS_READMISSION");
  }

  @Test
  void a_snapshot_of_the_volume_is_recognized_by_a_member_that_ran_for_a_while_after_it() {
    SimulatedDisk snapshot = restored.disk().copy();
    commit(1);
    simulation.elapse(RENEWAL);
    absent.crash();
    loseWritesTo(snapshot);

    restored.start();
    absent.start();

    assertThatTheGroupWaitsForTheLeader();
  }

  @Test
  void a_member_whose_greeting_was_lost_asks_again_before_it_counts_a_vote() {
    SimulatedDisk snapshot = restored.disk().copy();
    restored.crash();
    restored.start();
    simulation.elapse(SECOND.multipliedBy(3));
    simulation.network().cut(absent.index(), leader.index());
    simulation.network().cut(absent.index(), restored.index());
    loseWritesTo(snapshot);
    restored.start();
    simulation.elapse(SECOND.dividedBy(10));

    simulation
        .network()
        .rules()
        .lose(
            sent ->
                sent.message() instanceof PreVoteRequest
                    && sent.header().from().equals(absent.id()));
    simulation.network().healAll();

    assertThatTheGroupWaitsForTheLeader();
  }

  @Test
  void an_idle_group_stops_writing_after_one_renewal() {
    simulation.elapse(RENEWAL);
    var before = simulation.nodes().stream().map(node -> node.disk().hardState()).toList();

    simulation.elapse(RENEWAL.multipliedBy(3));

    assertThat(before).allMatch(state -> state.starts().size() == 3);
    assertThat(simulation.nodes().stream().map(node -> node.disk().hardState())).isEqualTo(before);
  }
}
