package io.pekkoraft.role.read;

import static io.pekkoraft.role.Messages.appendAccepted;
import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.role.OutcomeTest;
import io.pekkoraft.role.OutcomeTest.Request;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.leadership.LeadershipTransferTest;
import io.pekkoraft.role.replication.ReplicationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests reads, which add no entry to the log (thesis 6.4). For reads with bounded staleness, a
 * heartbeat carries a <em>freshness proof</em>: a time at which the leader's commit index was known
 * to be current.
 */
class ReadsTest {

  private static Request read(RoleUnderTest node, ReadConsistency consistency) {
    Request read = Request.read(3, consistency);
    node.deliver(new NodeCommand.Proposals(List.of(read)));
    return read;
  }

  private static Request read(RoleUnderTest node) {
    return read(node, ReadConsistency.linearizable());
  }

  /** Lets the peer reply to the latest heartbeat. */
  private static void answer(RoleUnderTest leader, NodeId peer) {
    answer(leader, peer, leader.lastTo(peer, Heartbeat.class));
  }

  private static void answer(RoleUnderTest leader, NodeId peer, Heartbeat heartbeat) {
    long last = leader.state().log().lastIndex();
    leader.from(
        peer,
        heartbeatReply(leader.state().term())
            .sentNanos(heartbeat.sentNanos())
            .matchIndex(last)
            .lastIndex(last));
  }

  /** Returns a leader whose no-op entry is committed and was passed to the state machine. */
  private static RoleUnderTest leader() {
    RoleUnderTest leader = RoleUnderTest.leader(1, terms(1, 1));
    AppendEntries append = leader.lastTo(B, AppendEntries.class);
    leader.from(
        B,
        appendAccepted(2)
            .sentNanos(append.sentNanos())
            .previousIndex(append.slice().previous().index())
            .index(3));
    assertThat(leader.state().commitIndex()).isEqualTo(3);
    leader.forgetSent();
    return leader;
  }

  @Test
  void a_member_explains_what_a_pending_read_waits_for() {
    RoleUnderTest leader = leader();
    Request read = Request.read(3, ReadConsistency.linearizable());
    leader.deliver(new NodeCommand.Proposals(List.of(read)));
    List<String> awaited = new ArrayList<>();
    leader.deliver(new NodeCommand.Explain(List.of(read), said -> awaited.addAll(said.awaited())));
    assertThat(awaited).containsExactly("a majority to confirm that this member leads");
  }

  @Test
  void a_read_sends_heartbeats_at_once_and_appends_no_entry() {
    RoleUnderTest leader = leader();
    Request read = read(leader);
    assertThat(leader.sentTo(B, Heartbeat.class)).hasSize(1);
    assertThat(leader.sentTo(C, Heartbeat.class)).hasSize(1);
    assertThat(leader.ports.queried).isEmpty();

    answer(leader, C);
    assertThat(leader.ports.queried).containsExactly(read);
    assertThat(leader.state().log().lastIndex()).isEqualTo(3);
  }

  @Test
  void a_reply_to_an_earlier_heartbeat_does_not_confirm_a_read() {
    RoleUnderTest leader = leader();
    leader.beat(1);
    Heartbeat before = leader.lastTo(B, Heartbeat.class);
    Request read = read(leader); // at the same clock time as that heartbeat
    answer(leader, B, before);
    assertThat(leader.ports.queried).isEmpty();

    answer(leader, B);
    assertThat(leader.ports.queried).containsExactly(read);
  }

  @Test
  void a_read_that_arrives_during_a_round_of_heartbeats_waits_for_the_next_round() {
    RoleUnderTest leader = leader();
    Request first = read(leader);
    Heartbeat asked = leader.lastTo(B, Heartbeat.class);
    Request second = read(leader);
    Request third = read(leader);
    assertThat(leader.sentTo(B, Heartbeat.class)).hasSize(1);

    answer(leader, B, asked);
    assertThat(leader.ports.queried).containsExactly(first);
    assertThat(leader.sentTo(B, Heartbeat.class)).hasSize(2);
    answer(leader, C, asked); // late
    assertThat(leader.ports.queried).containsExactly(first);

    answer(leader, B);
    assertThat(leader.ports.queried).containsExactly(first, second, third);
  }

  @Test
  void a_new_leader_commits_its_no_op_entry_before_it_serves_reads() {
    RoleUnderTest leader = RoleUnderTest.leader(1, terms(1, 1));
    Request read = read(leader);
    leader.beat(1);
    answer(leader, B); // acknowledges the no-op entry
    assertThat(leader.state().commitIndex()).isEqualTo(3);
    assertThat(leader.ports.queried).isEmpty();

    answer(leader, B);
    assertThat(leader.ports.queried).containsExactly(read);
  }

  @Test
  void a_sole_member_serves_a_read_at_once() {
    RoleUnderTest alone =
        RoleUnderTest.recovered(new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a"), 1);
    alone.win().persistAll();
    Request read = read(alone);
    assertThat(alone.ports.queried).containsExactly(read);
  }

  @Test
  void an_append_is_not_resent_when_the_heartbeat_for_a_read_overtakes_it() {
    RoleUnderTest leader = leader();
    Request command = OutcomeTest.propose(leader, 1);
    int appends = leader.sentTo(B, AppendEntries.class).size();
    Request read = read(leader);
    Heartbeat asked = leader.lastTo(B, Heartbeat.class);
    leader.from(B, heartbeatReply(2).sentNanos(asked.sentNanos()).matchIndex(3).lastIndex(3));
    assertThat(leader.ports.queried).containsExactly(read);
    assertThat(leader.sentTo(B, AppendEntries.class)).hasSize(appends);

    leader.beat(1);
    Heartbeat beat = leader.lastTo(B, Heartbeat.class);
    leader.from(B, heartbeatReply(2).sentNanos(beat.sentNanos()).matchIndex(3).lastIndex(3));
    assertThat(leader.sentTo(B, AppendEntries.class)).hasSizeGreaterThan(appends);
    assertThat(command.outcomes).isEmpty();
  }

  @Test
  void a_deposed_leader_refuses_its_pending_reads() {
    RoleUnderTest leader = leader();
    Request read = read(leader);
    leader.from(B, heartbeat(3));
    assertThat(read.outcomes)
        .containsExactly(new Outcome.NoLeader("this node stopped leading in term 2"));
    assertThat(leader.ports.queried).isEmpty();
  }

  @Test
  void a_leader_that_hears_no_majority_refuses_a_read_and_gives_the_reason() {
    RoleUnderTest leader = leader();
    leader.beat(9);
    Request read = read(leader);
    assertThat(read.outcomes).singleElement().isInstanceOf(Outcome.NoLeader.class);
    assertThat(read.outcomes.get(0).toString()).contains("has not heard a majority");
  }

  @Test
  void without_a_leader_a_local_read_is_served_and_a_linearizable_one_is_refused() {
    RoleUnderTest node = RoleUnderTest.follower(1, terms(1, 1));
    Request linearizable = read(node);
    assertThat(linearizable.outcomes).singleElement().isInstanceOf(Outcome.NoLeader.class);

    Request local = read(node, ReadConsistency.local());
    assertThat(node.ports.queried).containsExactly(local);
  }

  @Test
  void a_read_with_a_minimum_index_waits_for_that_entry() {
    RoleUnderTest leader = leader();
    Request known = read(leader, ReadConsistency.notBefore(3));
    Request ahead = read(leader, ReadConsistency.notBefore(4));
    assertThat(leader.ports.queried).containsExactly(known);

    Request command = OutcomeTest.propose(leader, 1);
    leader.persistAll();
    answer(leader, C, heartbeat(2).sentNanos(leader.ports.now).build());
    assertThat(leader.ports.appliedRequests).contains(command);
    assertThat(leader.ports.queried).containsExactly(known, ahead);
  }

  @Test
  void reads_are_refused_after_the_state_machine_has_thrown() {
    RoleUnderTest leader = leader();
    leader.deliver(new NodeCommand.StateMachineFailed(2, new IllegalStateException("simulated")));
    Request local = read(leader, ReadConsistency.local());
    assertThat(local.outcomes).singleElement().isInstanceOf(Outcome.MemberFailed.class);
    assertThat(local.outcomes.get(0).toString()).contains("simulated");
  }

  @Test
  void a_failed_member_answers_no_read() {
    RoleUnderTest leader = leader();
    Request waits = read(leader, ReadConsistency.notBefore(9));
    leader.deliver(new NodeCommand.StorageFailed(new IllegalStateException("simulated")));
    Request comes = read(leader, ReadConsistency.local());
    assertThat(waits.outcomes).singleElement().isInstanceOf(Outcome.MemberFailed.class);
    assertThat(comes.outcomes).singleElement().isInstanceOf(Outcome.MemberFailed.class);
  }

  // --- followers

  /** Returns an up-to-date follower of b in term 2. */
  private static RoleUnderTest follower() {
    RoleUnderTest node = RoleUnderTest.follower(2, terms(1, 1, 2));
    node.from(B, appendEntries(2, slice(terms(1, 1, 2), 3, 3)).commitIndex(2).sentNanos(1));
    assertThat(node.state().commitIndex()).isEqualTo(2);
    node.forgetSent();
    return node;
  }

  private static ReadIndexRequest lastRequest(RoleUnderTest node) {
    return node.lastTo(B, ReadIndexRequest.class);
  }

  @Test
  void a_follower_batches_read_index_requests_and_answers_from_its_own_state() {
    RoleUnderTest node = follower();
    Request first = read(node);
    Request second = read(node);
    Request third = read(node);
    assertThat(node.sentTo(B, ReadIndexRequest.class)).hasSize(1);

    node.from(B, new ReadIndexReply(2, lastRequest(node).round(), /* index= */ 3));
    assertThat(node.state().commitIndex()).isEqualTo(3);
    assertThat(node.ports.queried).containsExactly(first);

    assertThat(node.sentTo(B, ReadIndexRequest.class)).hasSize(2);
    node.from(B, new ReadIndexReply(2, lastRequest(node).round(), /* index= */ 3));
    assertThat(node.ports.queried).containsExactly(first, second, third);
  }

  @Test
  void a_lagging_follower_waits_until_it_has_reached_the_read_index() {
    RoleUnderTest node = follower();
    Request read = read(node);
    node.from(B, new ReadIndexReply(2, lastRequest(node).round(), /* index= */ 4));
    assertThat(node.ports.queried).isEmpty();

    LogEntry[] log = terms(1, 1, 2, 2);
    node.from(B, appendEntries(2, slice(log, 3, 4)).commitIndex(4).sentNanos(2));
    assertThat(node.ports.queried).containsExactly(read);
  }

  @Test
  void a_stale_reply_does_not_release_newer_reads() {
    RoleUnderTest node = follower();
    Request first = read(node);
    long round = lastRequest(node).round();
    Request second = read(node);
    node.from(B, new ReadIndexReply(2, round, /* index= */ 2));
    node.from(B, new ReadIndexReply(2, round, /* index= */ 2)); // a duplicate
    assertThat(node.ports.queried).containsExactly(first);
    assertThat(second.outcomes).isEmpty();
  }

  @Test
  void a_lost_read_index_request_is_resent_with_the_same_round_number() {
    RoleUnderTest node = follower();
    Request read = read(node);
    long round = lastRequest(node).round();
    node.forgetSent();
    node.from(B, heartbeat(2).commitIndex(2).sentNanos(2));
    assertThat(node.sentTo(B, ReadIndexRequest.class)).isEmpty();

    node.elapse(200);
    node.from(B, heartbeat(2).commitIndex(2).sentNanos(3));
    assertThat(lastRequest(node).round()).isEqualTo(round);
    assertThat(read.outcomes).isEmpty();
  }

  @Test
  void pending_reads_are_retried_with_the_next_leader() {
    RoleUnderTest node = follower();
    Request read = read(node);
    long before = lastRequest(node).round();
    node.from(C, heartbeat(3).sentNanos(1));
    ReadIndexRequest again = node.lastTo(C, ReadIndexRequest.class);
    assertThat(again.term()).isEqualTo(3);
    assertThat(again.round()).isGreaterThan(before);

    node.from(B, new ReadIndexReply(2, before, /* index= */ 2));
    assertThat(node.ports.queried).isEmpty();
    node.from(C, new ReadIndexReply(3, again.round(), /* index= */ 2));
    assertThat(node.ports.queried).containsExactly(read);
  }

  @Test
  void pending_reads_are_refused_when_the_follower_loses_its_leader() {
    RoleUnderTest node = follower();
    Request read = read(node);
    node.elapse(5_000);
    node.fire(NodeCommand.Timeout.ELECTION);
    assertThat(read.outcomes).singleElement().isInstanceOf(Outcome.NoLeader.class);
  }

  @Test
  void a_follower_refuses_a_read_index_request_and_the_senders_reads_fail() {
    RoleUnderTest asked = follower();
    asked.from(C, new ReadIndexRequest(2, /* round= */ 7, /* byLease= */ false));
    assertThat(asked.lastTo(C, ReadIndexReply.class))
        .isEqualTo(new ReadIndexReply(2, /* round= */ 7, /* index= */ 0));

    RoleUnderTest asks = follower();
    Request read = read(asks);
    asks.from(B, new ReadIndexReply(2, lastRequest(asks).round(), /* index= */ 0));
    assertThat(read.outcomes)
        .containsExactly(
            new Outcome.NoLeader("b is no longer the leader, or cannot reach a majority"));
  }

  @Test
  void a_leader_answers_a_read_index_request_once_a_majority_confirms_its_leadership() {
    RoleUnderTest leader = leader();
    leader.from(C, new ReadIndexRequest(2, /* round= */ 7, /* byLease= */ false));
    assertThat(leader.sentTo(C, ReadIndexReply.class)).isEmpty();
    answer(leader, B);
    assertThat(leader.lastTo(C, ReadIndexReply.class))
        .isEqualTo(new ReadIndexReply(2, /* round= */ 7, /* index= */ 3));
  }

  @Test
  void a_restarted_member_gets_no_reply_to_a_request_from_its_previous_run() {
    RoleUnderTest leader = leader();
    leader.from(C, new ReadIndexRequest(2, /* round= */ 7, /* byLease= */ false));
    leader.restart(C, 101);
    leader.from(C, new OtherLife(2));
    answer(leader, B);
    assertThat(leader.sentTo(C, ReadIndexReply.class)).isEmpty();
  }

  @Test
  void replies_of_learners_do_not_confirm_a_read() {
    Configuration members =
        new Configuration(
            RoleUnderTest.configuration("a", "b", "c").voters(),
            List.of(),
            List.of(new Member(NodeId.of("d"), 1, "x"), new Member(NodeId.of("e"), 1, "x")));
    RoleUnderTest leader =
        RoleUnderTest.recovered(new RoleUnderTest(RoleUnderTest.SETTINGS, 0, members), 1);
    leader.win().persistAll();
    leader.beat(1);
    answer(leader, B);
    assertThat(leader.state().commitIndex()).isEqualTo(1);
    Request read = read(leader);
    Heartbeat asked = leader.lastTo(B, Heartbeat.class);
    answer(leader, NodeId.of("d"), asked);
    answer(leader, NodeId.of("e"), asked);
    assertThat(leader.ports.queried).isEmpty();
    answer(leader, C, asked);
    assertThat(leader.ports.queried).containsExactly(read);
  }

  // --- leases

  private static HeartbeatReply promise(RoleUnderTest leader, NodeId peer) {
    Heartbeat heartbeat = leader.lastTo(peer, Heartbeat.class);
    long last = leader.state().log().lastIndex();
    return ReplicationTest.heartbeatReply(2, heartbeat.sentNanos(), last, last);
  }

  /** Returns a leader whose lease has just been renewed. */
  private static RoleUnderTest leaderWithLease() {
    RoleUnderTest leader = leader();
    leader.deliver(new NodeCommand.Applied(3));
    leader.beat(1);
    leader.from(B, promise(leader, B));
    assertThat(leader.ports.leadership()).isNotNull();
    leader.forgetSent();
    return leader;
  }

  @Test
  void a_lease_read_is_served_at_once_without_heartbeats() {
    RoleUnderTest leader = leaderWithLease();
    Request read = read(leader, ReadConsistency.lease());
    assertThat(leader.ports.queried).containsExactly(read);

    leader.from(C, new ReadIndexRequest(2, /* round= */ 7, /* byLease= */ true));
    assertThat(leader.lastTo(C, ReadIndexReply.class))
        .isEqualTo(new ReadIndexReply(2, /* round= */ 7, /* index= */ 3));
    assertThat(leader.sentOf(Heartbeat.class)).isEmpty();
  }

  @Test
  void a_lease_read_asks_a_majority_after_the_lease_has_expired() {
    RoleUnderTest leader = leaderWithLease();
    leader.elapse(819);
    Request read = read(leader, ReadConsistency.lease());
    assertThat(leader.ports.queried).isEmpty();
    answer(leader, B);
    assertThat(leader.ports.queried).containsExactly(read);
  }

  @Test
  void a_lease_read_asks_a_majority_during_a_leadership_transfer() {
    RoleUnderTest leader = leaderWithLease();
    var unused = LeadershipTransferTest.transfer(leader, B, 500);
    leader.forgetSent();
    Request read = read(leader, ReadConsistency.lease());
    assertThat(leader.ports.queried).isEmpty();
    answer(leader, C);
    assertThat(leader.ports.queried).containsExactly(read);
  }

  // --- bounded staleness

  private static ReadConsistency atMost(long millis) {
    return ReadConsistency.atMost(Duration.ofMillis(millis));
  }

  @Test
  void a_follower_derives_the_age_of_its_state_from_the_proof_in_a_heartbeat() {
    RoleUnderTest node = follower();
    long echo = node.ports.now;
    node.elapse(40);
    node.from(
        B, heartbeat(2).commitIndex(3).sentNanos(2).provenNanos(echo - 50 * RoleUnderTest.MILLI));
    node.elapse(10); // the proof is 100 ms old, or 122 ms with the maximum clock drift

    Request served = read(node, atMost(123));
    assertThat(node.ports.queried).containsExactly(served);
    Request asks = read(node, atMost(121));
    assertThat(node.ports.queried).containsExactly(served);
    assertThat(lastRequest(node).byLease()).isFalse();
    assertThat(asks.outcomes).isEmpty();
  }

  @Test
  void without_a_leader_a_bounded_read_is_served_only_if_the_state_is_fresh_enough() {
    RoleUnderTest node = follower();
    node.from(B, heartbeat(2).commitIndex(3).sentNanos(2).provenNanos(node.ports.now - 1));
    node.elapse(5_000);
    node.fire(NodeCommand.Timeout.ELECTION);
    Request served = read(node, atMost(10_000));
    Request refused = read(node, atMost(5_000));
    assertThat(node.ports.queried).containsExactly(served);
    assertThat(refused.outcomes).singleElement().isInstanceOf(Outcome.NoLeader.class);
  }

  @Test
  void a_freshness_proof_counts_only_once_the_follower_has_reached_its_index() {
    RoleUnderTest node = follower();
    node.from(B, heartbeat(2).commitIndex(4).sentNanos(2).provenNanos(node.ports.now - 1));
    Request read = read(node, atMost(1_000));
    assertThat(node.ports.queried).isEmpty();
    assertThat(read.outcomes).isEmpty();

    node.from(B, appendEntries(2, slice(terms(1, 1, 2, 2), 3, 4)).commitIndex(4).sentNanos(3));
    Request next = read(node, atMost(1_000));
    assertThat(node.ports.queried).containsExactly(next);
  }

  @Test
  void a_leader_derives_the_age_of_its_state_from_the_last_reply_of_a_majority() {
    RoleUnderTest leader = leaderWithLease();
    leader.elapse(100);
    Request served = read(leader, atMost(123));
    Request asks = read(leader, atMost(121));
    assertThat(leader.ports.queried).containsExactly(served);
    answer(leader, B);
    assertThat(leader.ports.queried).containsExactly(served, asks);
  }

  @Test
  void a_leader_expresses_the_freshness_proof_on_each_followers_clock() {
    RoleUnderTest leader = leaderWithLease();
    Heartbeat none = beatTo(leader, C);
    assertThat(none.provenNanos()).isEqualTo(Heartbeat.NOTHING_PROVEN);

    leader.from(
        C, heartbeatReply(2).sentNanos(none.sentNanos()).matchIndex(3).lastIndex(3).ownNanos(77));
    Heartbeat next = beatTo(leader, C);
    assertThat(next.provenNanos()).isEqualTo(77 - 100 * RoleUnderTest.MILLI);

    leader.restart(C, 101); // the new process has a different clock
    leader.from(C, new OtherLife(2));
    assertThat(beatTo(leader, C).provenNanos()).isEqualTo(Heartbeat.NOTHING_PROVEN);
  }

  private static Heartbeat beatTo(RoleUnderTest leader, NodeId peer) {
    leader.beat(1);
    return leader.lastTo(peer, Heartbeat.class);
  }

  @Test
  void the_size_limit_for_commands_also_applies_to_queries() {
    RoleUnderTest leader = leader();
    int limit = RoleUnderTest.SETTINGS.maxCommandBytes();
    Request read = Request.read(limit + 1, ReadConsistency.local());
    leader.deliver(new NodeCommand.Proposals(List.of(read)));
    assertThat(read.outcomes).containsExactly(new Outcome.TooLarge(limit));
    assertThat(leader.role().leader()).isEqualTo(A);
  }
}
