package io.pekkoraft.role;

import static io.pekkoraft.message.PeerMessage.NO_TRANSFER;
import static io.pekkoraft.role.Messages.appendRefused;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand.ConnectionClosed;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.role.replication.ReplicationTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests elections, the pre-vote and the leader's quorum check (Raft 5.2, thesis 6.2 and 9.6). */
class ElectionTest {
  private static final LogPosition AHEAD = new LogPosition(99, 99);

  private static RoleUnderTest preCandidate() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    node.greeted();
    node.elapse(2_000);
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(Role.PRE_CANDIDATE);
    return node;
  }

  private static long round(RoleUnderTest node) {
    return node.lastTo(B, PreVoteRequest.class).round();
  }

  private static RoleUnderTest candidate() {
    RoleUnderTest node = preCandidate();
    node.from(B, new PreVoteReply(6, round(node), VoteVerdict.GRANT));
    assertThat(node.kind()).isEqualTo(Role.CANDIDATE);
    return node;
  }

  // --- elections in a process with many groups

  @Test
  void late_votes_count_while_a_member_waits_for_its_turn_to_start_another_election() {
    RoleUnderTest node = preCandidate();
    long round = round(node);
    node.ports.waitsForTurn = true;

    node.fire(Timeout.ELECTION);
    node.from(B, new PreVoteReply(6, round, VoteVerdict.GRANT));
    node.persistAll().fire(Timeout.ELECTION);
    node.from(B, new VoteReply(6, VoteVerdict.GRANT));

    assertThat(node.kind()).isEqualTo(Role.LEADER);
  }

  @ParameterizedTest
  @CsvSource({"0, 99, PRE_CANDIDATE", "0, 0, CANDIDATE", "c, 99, CANDIDATE"})
  void a_member_yields_only_to_a_rival_with_a_smaller_id_and_an_up_to_date_log(
      String rival, long rivalsLog, Role expected) {
    RoleUnderTest node =
        RoleUnderTest.recovered(
            new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", rival), 5, terms(1));
    node.greeted();
    node.ports.hasManyElections = true;
    node.elapse(2_000);
    node.fire(Timeout.ELECTION);

    node.from(
        NodeId.of(rival),
        new PreVoteRequest(6, /* round= */ 1, new LogPosition(rivalsLog, rivalsLog)));
    node.from(B, new PreVoteReply(6, round(node), VoteVerdict.GRANT));

    assertThat(node.kind()).isEqualTo(expected);
  }

  /**
   * A rival is another member that asks for pre-votes at the same time. A rival that gets no
   * replies, or reaches no majority, keeps asking for ever. A member that always yielded to it
   * would never be elected.
   */
  @Test
  void a_member_does_not_give_way_again_to_a_rival_that_has_not_won() {
    RoleUnderTest node =
        RoleUnderTest.recovered(
            new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "0"), 5, terms(1));
    node.greeted();
    node.ports.hasManyElections = true;

    for (int rivalsRound = 1; rivalsRound <= 2; rivalsRound++) {
      node.elapse(2_000);
      node.fire(Timeout.ELECTION);
      node.from(NodeId.of("0"), new PreVoteRequest(6, rivalsRound, AHEAD));
      node.from(B, new PreVoteReply(6, round(node), VoteVerdict.GRANT));
    }

    assertThat(node.kind()).isEqualTo(Role.CANDIDATE);
  }

  // --- the election timeout

  @Test
  void a_follower_that_hears_its_leader_does_not_campaign() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    for (int i = 0; i < 50; i++) {
      node.elapse(900);
      node.from(B, heartbeat(5));
      node.fire(Timeout.ELECTION);
    }
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void granting_a_pre_vote_does_not_reset_the_election_timer() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    for (int i = 0; i < 8; i++) {
      node.elapse(250);
      node.from(B, new PreVoteRequest(6, i, AHEAD));
    }
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(Role.PRE_CANDIDATE);
  }

  @Test
  void a_closed_connection_to_the_leader_shortens_the_election_timeout() {
    RoleUnderTest node = follower(C);
    node.deliver(new ConnectionClosed(C));
    node.elapse(1_049);
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
    node.elapse(1);
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(Role.PRE_CANDIDATE);
  }

  @Test
  void a_follower_keeps_a_leader_that_reconnects() {
    RoleUnderTest node = follower(C);
    node.deliver(new ConnectionClosed(C));
    node.elapse(900);
    node.from(C, heartbeat(5).commitIndex(1));
    node.elapse(900);
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void a_closed_connection_to_another_follower_does_not_change_the_timeout() {
    RoleUnderTest node = follower(C);
    node.fire(Timeout.ELECTION);
    Long until = node.ports.timers.get(Timeout.ELECTION);
    node.deliver(new ConnectionClosed(B));
    assertThat(node.ports.timers.get(Timeout.ELECTION)).isEqualTo(until);
  }

  @Test
  void a_long_log_recovery_at_startup_shortens_the_first_election_timeout() {
    RoleUnderTest node = new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c");
    node.elapse(5_000);
    RoleUnderTest.recovered(node, 5, terms(1));
    node.elapse(299);
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
    node.elapse(700);
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(Role.PRE_CANDIDATE);
  }

  @ParameterizedTest
  @CsvSource({
    "true, APPLICATION, a, LEADER",
    "false, APPLICATION, a, FOLLOWER",
    "true, COORDINATION, a, FOLLOWER",
    "true, APPLICATION, a b c, FOLLOWER"
  })
  void only_a_sole_member_for_development_that_grants_no_leases_stands_at_once(
      boolean isAlone, GroupPolicy policy, String members, Role expected) {
    var settings =
        new RoleSettings(RoleUnderTest.SETTINGS, policy, KeyRoom.FIRST_LIMIT_BYTES, isAlone);
    var node = new RoleUnderTest(settings, 0, RoleUnderTest.configuration(members.split(" ")));
    RoleUnderTest.recovered(node, 5, terms(1));
    assertThat(node.ports.timers.containsValue(0L)).isEqualTo(expected == Role.LEADER);

    node.fire(Timeout.ELECTION);

    assertThat(node.persistAll().kind()).isEqualTo(expected);
  }

  private static RoleUnderTest follower(NodeId leader) {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    node.elapse(2_000);
    node.from(leader, heartbeat(5));
    return node;
  }

  // --- pre-vote

  @Test
  void asking_for_a_pre_vote_changes_nothing_durable() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    node.elapse(2_000);
    node.fire(Timeout.ELECTION);
    assertThat(node.state().hardState())
        .isEqualTo(new HardState(5, null).holdingOffFor(RoleUnderTest.STICKY_NANOS));
    assertThat(node.ports.writes).isEmpty();
    assertThat(node.sentOf(PreVoteRequest.class)).hasSize(2);
  }

  @Test
  void a_pre_vote_granted_for_another_round_or_term_does_not_count() {
    RoleUnderTest node = preCandidate();
    long old = round(node);
    node.elapse(2_000);
    node.fire(Timeout.ELECTION);
    node.from(B, new PreVoteReply(6, old, VoteVerdict.GRANT));
    node.from(B, new PreVoteReply(7, round(node), VoteVerdict.GRANT));
    assertThat(node.kind()).isEqualTo(Role.PRE_CANDIDATE);

    node.from(B, new PreVoteReply(6, round(node), VoteVerdict.GRANT));
    assertThat(node.kind()).isEqualTo(Role.CANDIDATE);
  }

  @Test
  void a_round_ends_when_a_leader_is_heard() {
    RoleUnderTest node = preCandidate();
    long round = round(node);
    node.from(C, heartbeat(5));
    node.from(B, new PreVoteReply(6, round, VoteVerdict.GRANT));
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);

    node.elapse(2_000);
    node.fire(Timeout.ELECTION);
    node.from(B, new PreVoteReply(6, round, VoteVerdict.GRANT));
    assertThat(node.kind()).isEqualTo(Role.PRE_CANDIDATE);
  }

  @Test
  void a_voter_is_counted_once() {
    RoleUnderTest node = new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c", "d", "e");
    RoleUnderTest.recovered(node, 5).greeted();
    node.elapse(2_000);
    node.fire(Timeout.ELECTION);
    for (int i = 0; i < 3; i++) {
      node.from(B, new PreVoteReply(6, round(node), VoteVerdict.GRANT));
    }
    assertThat(node.kind()).isEqualTo(Role.PRE_CANDIDATE);
    node.from(C, new PreVoteReply(6, round(node), VoteVerdict.GRANT));
    node.persistAll();
    for (int i = 0; i < 3; i++) {
      node.from(B, new VoteReply(6, VoteVerdict.GRANT));
    }
    assertThat(node.kind()).isEqualTo(Role.CANDIDATE);
  }

  @Test
  void leader_stickiness_also_keeps_a_member_from_voting_for_itself() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    node.elapse(500); // still within the leader stickiness that follows a start
    node.runtime.contact().heard(B, 5, node.ports.now, 1, 0, 0);
    PreCandidate early = new PreCandidate(node.subsystems);
    early.enter();
    node.subsystems.handlerReturned();
    assertThat(early.onPreVoteReply(B, new PreVoteReply(6, round(node), VoteVerdict.GRANT)))
        .isSameAs(early);
  }

  // --- candidate

  @Test
  void a_candidate_leads_only_when_its_own_vote_is_on_disk() {
    RoleUnderTest node = candidate();
    node.from(B, new VoteReply(6, VoteVerdict.GRANT));
    node.from(C, new VoteReply(6, VoteVerdict.GRANT));
    assertThat(node.kind()).isEqualTo(Role.CANDIDATE);

    node.persist();
    assertThat(node.runtime.durableHardState())
        .extracting(HardState::term, HardState::votedFor)
        .containsExactly(6L, A);
    assertThat(node.kind()).isEqualTo(Role.LEADER);
  }

  @Test
  void a_late_grant_of_the_pre_vote_is_not_a_vote() {
    RoleUnderTest node = candidate();
    node.persist();
    node.from(C, new PreVoteReply(6, round(node), VoteVerdict.GRANT));
    assertThat(node.kind()).isEqualTo(Role.CANDIDATE);
  }

  @Test
  void a_candidate_that_times_out_returns_to_the_pre_vote_in_the_same_term() {
    RoleUnderTest node = candidate();
    node.persist();
    node.elapse(2_000);
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(Role.PRE_CANDIDATE);
    assertThat(node.state().term()).isEqualTo(6);
  }

  @Test
  void a_candidate_follows_the_leader_of_its_term() {
    RoleUnderTest node = candidate();
    node.from(B, heartbeat(6));
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
    assertThat(node.role().leader()).isEqualTo(B);
  }

  // --- votes

  @Test
  void a_restarted_voter_refuses_its_vote_until_the_candidate_has_answered_its_stale_disk_check() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    node.elapse(2_000);
    node.from(B, new VoteRequest(6, AHEAD, NO_TRANSFER));
    assertThat(node.lastTo(B, VoteReply.class).verdict()).isEqualTo(VoteVerdict.HOLD_OFF);
    node.greeted();
    node.from(B, new VoteRequest(6, AHEAD, NO_TRANSFER));
    node.persistAll();
    assertThat(node.lastTo(B, VoteReply.class).verdict()).isEqualTo(VoteVerdict.GRANT);
  }

  @Test
  void a_vote_is_sent_only_when_durable_and_is_dropped_when_obsolete() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    node.greeted();
    node.elapse(2_000);
    node.from(B, new VoteRequest(6, AHEAD, NO_TRANSFER));
    assertThat(node.sentOf(VoteReply.class)).isEmpty();
    node.from(
        C, new VoteRequest(7, AHEAD, NO_TRANSFER)); // makes the unsent vote of term 6 obsolete
    node.persistAll();

    assertThat(node.sentTo(B, VoteReply.class)).isEmpty();
    assertThat(node.lastTo(C, VoteReply.class)).isEqualTo(new VoteReply(7, VoteVerdict.GRANT));
    assertThat(node.runtime.durableHardState())
        .extracting(HardState::term, HardState::votedFor, HardState::holdOffNanos)
        .containsExactly(7L, C, RoleUnderTest.STICKY_NANOS);
  }

  @Test
  void a_vote_survives_a_restart_and_is_repeated_only_for_the_same_candidate() {
    RoleUnderTest before = RoleUnderTest.follower(5, terms(1));
    before.greeted();
    before.elapse(2_000);
    before.from(B, new VoteRequest(6, AHEAD, NO_TRANSFER));

    RoleUnderTest after = new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c");
    after.recover(before.ports.writes.stream().map(RecordingPorts.Write::batch).toList());
    after.elapse(1_000);
    after.from(C, new VoteRequest(6, AHEAD, NO_TRANSFER));
    after.from(B, new VoteRequest(6, AHEAD, NO_TRANSFER));
    assertThat(after.lastTo(C, VoteReply.class).verdict()).isEqualTo(VoteVerdict.ALREADY_VOTED);
    assertThat(after.lastTo(B, VoteReply.class).verdict()).isEqualTo(VoteVerdict.GRANT);
  }

  @Test
  void a_restarted_voter_refuses_pre_votes_for_an_election_timeout() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    node.elapse(999);
    node.from(B, new PreVoteRequest(6, /* round= */ 1, AHEAD));
    assertThat(node.lastTo(B, PreVoteReply.class).verdict()).isEqualTo(VoteVerdict.HOLD_OFF);
  }

  // --- the leader's quorum (thesis 6.2)

  @Test
  void a_leader_steps_down_without_replies_from_a_majority() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    leader.beat(9);
    assertThat(leader.kind()).isEqualTo(Role.LEADER);
    leader.beat(1);
    assertThat(leader.kind()).isEqualTo(Role.FOLLOWER);
    assertThat(leader.state().term()).isEqualTo(2);
    assertThat(leader.ports.timers).doesNotContainKey(Timeout.HEARTBEAT);
  }

  @Test
  void a_late_heartbeat_tick_counts_as_at_most_two_intervals() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    leader.beat(5);
    leader.elapse(3_000); // after a pause, the tick may be handled before waiting replies
    leader.forgetSent();
    leader.beat(1);
    assertThat(leader.sent()).anyMatch(Heartbeat.class::isInstance);
    leader.beat(2);
    assertThat(leader.kind()).isEqualTo(Role.LEADER);
    leader.beat(1);
    assertThat(leader.kind()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void irregular_heartbeat_ticks_do_not_change_when_a_leader_steps_down() {
    RoleUnderTest late = ReplicationTest.caughtUp();
    for (int elapsed = 200; elapsed < 1_000; elapsed += 200) {
      late.elapse(200);
      late.fire(Timeout.HEARTBEAT);
    }
    assertThat(late.kind()).isEqualTo(Role.LEADER);
    late.elapse(200);
    late.fire(Timeout.HEARTBEAT);
    assertThat(late.kind()).isEqualTo(Role.FOLLOWER);

    RoleUnderTest burst = ReplicationTest.caughtUp();
    burst.elapse(200);
    for (int i = 0; i < 20; i++) {
      burst.fire(Timeout.HEARTBEAT);
    }
    assertThat(burst.kind()).isEqualTo(Role.LEADER);
  }

  @Test
  void after_a_pause_a_leader_accepts_commands_but_has_no_lease() {
    RoleUnderTest leader = LeadershipTest.leading();
    long last = leader.state().log().lastIndex();
    leader.elapse(3_000);
    assertThat(OutcomeTest.propose(leader, 1).outcomes).isEmpty();
    assertThat(leader.state().log().lastIndex()).isEqualTo(last + 1);
    assertThat(LeadershipTest.leadership(leader).holds(leader.ports.now)).isFalse();
  }

  @Test
  void a_late_reply_counts_for_the_quorum_check_but_not_for_the_lease() {
    RoleUnderTest leader = LeadershipTest.leading();
    long sent = leader.ports.now;
    leader.beat(9);
    leader.from(B, ReplicationTest.heartbeatReply(2, sent, 2, 2));
    assertThat(LeadershipTest.leadership(leader).holds(leader.ports.now)).isFalse();
    leader.beat(9);
    assertThat(leader.kind()).isEqualTo(Role.LEADER);
    leader.beat(1);
    assertThat(leader.kind()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void a_leader_that_stepped_down_may_stand_for_election_again() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    leader.beat(10);
    leader.elapse(2_000);
    leader.forgetSent();
    leader.fire(Timeout.ELECTION);
    leader.from(B, new PreVoteReply(3, round(leader), VoteVerdict.GRANT));
    assertThat(leader.kind()).isEqualTo(Role.CANDIDATE);
  }

  @Test
  void a_single_member_leads_and_commits_alone_and_keeps_leading() {
    RoleUnderTest node = new RoleUnderTest(RoleUnderTest.SETTINGS, -5_000_000_000L, "a");
    RoleUnderTest.recovered(node, 0).win().persistAll();
    assertThat(node.kind()).isEqualTo(Role.LEADER);
    assertThat(node.state().commitIndex()).isEqualTo(1);
    node.elapse(60_000);
    node.fire(Timeout.HEARTBEAT);
    assertThat(node.kind()).isEqualTo(Role.LEADER);
  }

  @Test
  void a_group_of_two_needs_both_members() {
    RoleUnderTest node = new RoleUnderTest(RoleUnderTest.SETTINGS, -5_000_000_000L, "a", "b");
    RoleUnderTest.recovered(node, 0).win().persistAll();
    assertThat(node.kind()).isEqualTo(Role.LEADER);
    assertThat(node.state().commitIndex()).isZero();
    ReplicationTest.accept(node, B);
    assertThat(node.state().commitIndex()).isEqualTo(1);
    node.beat(10);
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void a_leader_steps_down_before_it_adopts_a_newer_term() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    leader.from(B, appendRefused(9));
    assertThat(leader.kind()).isEqualTo(Role.FOLLOWER);
    assertThat(leader.state().term()).isEqualTo(9);
    assertThat(leader.log()).allMatch(entry -> entry.term() <= 2);
  }
}
