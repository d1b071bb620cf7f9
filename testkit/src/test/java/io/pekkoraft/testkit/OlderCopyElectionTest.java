package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.testkit.engine.SimulatedDisk;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member returns on an older copy of its disk while the leader is down, and meets a member that
 * has missed the same writes. The two are a majority, and must not elect a leader.
 */
class OlderCopyElectionTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration RENEWAL = RaftTestKit.SETTINGS.electionTimeout().multipliedBy(12);
  private static final long WITHOUT_LOG_ENDS = Feature.ALL & ~(1L << 9);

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

    simulation.network().rules().lose(sent -> isPreVoteOf(absent, sent));
    simulation.network().healAll();

    assertThatTheGroupWaitsForTheLeader();
  }

  @Test
  void copied_files_wait_for_all_voters_even_if_nobody_remembers_the_newer_state() {
    absent.crash();
    SimulatedDisk copy = restored.disk().copyOfFiles();
    loseWritesTo(copy);
    restored.start();
    absent.start();
    simulation.elapse(SECOND.multipliedBy(30));
    assertThat(leaders()).isEmpty();
    assertThat(restored.status().reason()).contains("is a copy", "start [" + leader.id() + "]");

    // The former leader answers, but cannot stand, and has the only log that may be elected.
    simulation.network().rules().lose(sent -> isPreVoteOf(leader, sent));
    leader.start();
    simulation.elapse(SECOND.multipliedBy(30));
    assertThat(leaders()).isEmpty();

    simulation.network().rules().clear();
    assertThat(awaitLeader()).isSameAs(leader);
  }

  @Test
  void the_clients_of_both_members_learn_that_a_vote_is_withheld_for_a_copy() {
    leader.crash();
    restored.crash();
    restored.disk().becomeCopyOfFiles();
    restored.start();
    simulation.elapse(SECOND.multipliedBy(5));

    for (int i = 0; i < 20; i++) {
      Operation atCopy = simulation.operations().propose(restored, 16, SECOND);
      Operation atOther = simulation.operations().propose(absent, 16, SECOND);
      simulation.elapse(SECOND.dividedBy(5));

      assertThat(atCopy.outcome()).asString().contains("is a copy", "start [" + leader.id() + "]");
      assertThat(atOther.outcome())
          .asString()
          .contains("the data directory of " + restored.id() + " is a copy")
          .doesNotContain("has heard a leader");
    }
  }

  @Test
  void copied_files_do_not_vote_a_second_time_in_a_term() {
    SimulatedDisk copy = restored.disk().copyOfFiles();
    simulation.elapse(SECOND);
    leader.crash();
    simulation.network().rules().lose(sent -> isPreVoteOf(restored, sent));
    simulation.network().hold(sent -> sent.message() instanceof VoteReply);
    simulation.await(() -> !simulation.network().held().isEmpty(), SECOND.multipliedBy(5));
    long term = absent.state().term();
    absent.pause(); // as a candidate, for which the restored member has voted
    restored.crash();
    restored.putBack(copy);
    restored.start();
    leader.start();
    simulation.network().discardHeld();
    simulation.network().holdNoMore();
    simulation.network().cut(absent.index(), leader.index());
    simulation
        .network()
        .rules()
        .lose(sent ->
            sent.header().from().equals(absent.id())
                && !(sent.message() instanceof LogEndReport
                    || sent.message() instanceof Acknowledged));
    absent.resume();

    simulation.elapse(SECOND.multipliedBy(20));

    assertThat(restored.status().reason()).contains("is a copy").doesNotContain("start [");
    assertThat(restored.state().term()).isLessThan(term);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void copied_files_confirm_nothing_for_a_deposed_leader_that_was_paused(boolean thirdAnswers) {
    simulation.elapse(SECOND);
    SimulatedDisk copy = restored.disk().copyOfFiles();
    leader.pause();
    simulation.network().cut(leader.index(), restored.index());
    simulation.network().cut(leader.index(), absent.index());
    simulation.await(() -> restored.isLeader() || absent.isLeader(), SECOND.multipliedBy(20));
    Operation confirmed =
        simulation.operations().propose(restored.isLeader() ? restored : absent, 16, SECOND);
    simulation.elapse(SECOND);
    assertThat(confirmed.outcome()).isInstanceOf(Outcome.Committed.class);
    absent.crash();
    restored.crash();
    restored.putBack(copy);
    restored.start();
    if (thirdAnswers) {
      absent.start();
    }
    simulation.elapse(SECOND.dividedBy(2));
    simulation.network().healAll();
    simulation.network().cut(leader.index(), absent.index());
    leader.resume();

    Operation write = simulation.operations().propose(leader, 16, SECOND);
    simulation.elapse(SECOND.multipliedBy(20));

    assertThat(write.outcome()).isNotInstanceOf(Outcome.Committed.class);
    assertThat(leader.isLeader()).isFalse();
  }

  @Test
  void a_moved_member_catches_up_at_once_beside_members_of_the_previous_release() {
    stopAndDowngrade(List.of(leader, absent));
    restored.disk().becomeCopyOfFiles();
    leader.start();
    absent.start();
    commit(3);

    restored.start();
    simulation.elapse(SECOND.dividedBy(2));

    assertThat(restored.disk().isCopy()).isFalse();
  }

  @Test
  void moved_members_ask_for_the_upgrade_of_a_running_member_of_the_previous_release() {
    stopAndDowngrade(List.of(absent));
    leader.disk().becomeCopyOfFiles();
    restored.disk().becomeCopyOfFiles();

    simulation.nodes().forEach(SimulatedMember::start);
    simulation.elapse(SECOND.multipliedBy(10));

    assertThat(restored.status().reason())
        .contains("upgrade [" + absent.id() + "]")
        .doesNotContain("start [");
  }

  /** Stops all members. The given ones lack the feature when they next start. */
  private void stopAndDowngrade(List<SimulatedMember> older) {
    simulation
        .options()
        .giveFeatures(node -> older.contains(node) ? WITHOUT_LOG_ENDS : Feature.ALL);
    simulation.nodes().forEach(SimulatedMember::crash);
  }

  @Test
  void a_moved_member_catches_up_although_a_voter_was_replaced_in_its_absence() {
    restored.crash();
    restored.disk().becomeCopyOfFiles();
    SimulatedMember added = simulation.join();
    added.start();
    Configuration before = simulation.configuration();
    Configuration after = before.without(absent.id()).withVoter(added.member());
    simulation.operations().changeMembers(leader, before, after, SECOND, SECOND.multipliedBy(2));
    simulation.elapse(SECOND.multipliedBy(2));
    assertThat(simulation.configuration()).isEqualTo(after);
    absent.crash();

    restored.start();
    simulation.elapse(SECOND.multipliedBy(31));

    assertThat(restored.disk().isCopy()).isFalse();
  }

  @Test
  void a_moved_member_votes_again_as_soon_as_it_has_caught_up_with_the_leader() {
    restored.crash();
    restored.disk().becomeCopyOfFiles();
    commit(3);
    restored.start();
    simulation.elapse(SECOND.dividedBy(2));

    leader.crash();

    commit(1);
  }

  @Test
  void a_member_stays_in_doubt_while_it_lacks_the_entries_of_the_leaders_term() {
    restored.crash();
    restored.disk().becomeCopyOfFiles();
    simulation.operations().transfer(leader, absent.id(), SECOND);
    simulation.elapse(SECOND);
    simulation
        .network()
        .rules()
        .lose(sent ->
            sent.message() instanceof AppendEntries && sent.header().to().equals(restored.id()));

    restored.start();
    simulation.elapse(SECOND.multipliedBy(3));

    assertThat(restored.status().leader()).isEqualTo(absent.id());
    assertThat(restored.disk().isCopy()).isTrue();
  }

  @Test
  void copied_files_also_wait_for_a_voter_that_was_added_after_the_copy() {
    SimulatedDisk copy = restored.disk().copyOfFiles();
    SimulatedMember added = simulation.join();
    added.start();
    Configuration before = simulation.configuration();
    Configuration after = before.without(absent.id()).withVoter(added.member());
    simulation.operations().changeMembers(leader, before, after, SECOND, SECOND.multipliedBy(2));
    simulation.elapse(SECOND.multipliedBy(2));
    assertThat(simulation.configuration()).isEqualTo(after);
    simulation.operations().transfer(leader, added.id(), SECOND);
    simulation.await(added::isLeader, SECOND);
    simulation.elapse(SECOND);
    leader.crash();
    commit(3);
    added.crash();
    restored.crash();
    restored.putBack(copy);

    restored.start();
    leader.start();
    simulation.elapse(SECOND.multipliedBy(20));

    assertThat(leaders()).isEmpty();
    assertThat(restored.status().reason()).contains("start [" + added.id() + "]");
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "3, 1", "5, 0"})
  void members_that_were_all_moved_elect_a_leader(int size, int witnesses) {
    Simulator moved = CheckedSimulator.of(size, witnesses, 0, RaftTestKit.SETTINGS, 0, 7, "moved");
    moved.nodes().forEach(SimulatedMember::start);
    moved.elapse(SECOND.multipliedBy(5));
    moved.nodes().forEach(SimulatedMember::crash);
    moved.nodes().forEach(node -> node.disk().becomeCopyOfFiles());

    moved.nodes().forEach(SimulatedMember::start);
    moved.elapse(SECOND.multipliedBy(5));

    assertThat(moved.nodes()).anyMatch(SimulatedMember::isLeader);
    assertThat(moved.nodes()).noneMatch(node -> node.disk().isCopy());
  }

  private static boolean isPreVoteOf(SimulatedMember asker, Envelope sent) {
    return sent.message() instanceof PreVoteRequest && sent.header().from().equals(asker.id());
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
