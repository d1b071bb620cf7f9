package io.pekkoraft.role.leadership;

import static io.pekkoraft.message.PeerMessage.NO_TRANSFER;
import static io.pekkoraft.role.LeadershipTest.leadership;
import static io.pekkoraft.role.LeadershipTest.leading;
import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.OutcomeTest.propose;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.MILLI;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static io.pekkoraft.role.replication.ReplicationTest.accept;
import static io.pekkoraft.role.replication.ReplicationTest.heartbeatReply;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.OutcomeTest;
import io.pekkoraft.role.RoleUnderTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests leadership transfer (thesis 3.10), and the rules that keep leases safe during it. Members
 * <em>hold</em> the client requests that arrive during a transfer: those requests wait until the
 * transfer's result is known.
 */
public class LeadershipTransferTest {
  private static final long ID = 7;

  public static List<TransferOutcome> transfer(
      RoleUnderTest leader, @Nullable NodeId to, long millis) {
    List<TransferOutcome> outcomes = new ArrayList<>();
    leader.deliver(
        new NodeCommand.TransferLeadership(to, leader.ports.now + millis * MILLI, outcomes::add));
    return outcomes;
  }

  private static long transferIdSentTo(RoleUnderTest leader, NodeId to) {
    return leader.lastTo(to, Heartbeat.class).transferId();
  }

  static void acknowledge(RoleUnderTest leader, NodeId peer) {
    Heartbeat heartbeat = leader.lastTo(peer, Heartbeat.class);
    long last = leader.state().log().lastIndex();
    leader.from(peer, heartbeatReply(leader.state().term(), heartbeat.sentNanos(), last, last));
  }

  private static List<TimeoutNow> timeoutsNow(RoleUnderTest leader) {
    List<TimeoutNow> all = new ArrayList<>(leader.sentTo(B, TimeoutNow.class));
    all.addAll(leader.sentTo(C, TimeoutNow.class));
    return all;
  }

  // --- the leader

  @Test
  void the_leader_ends_its_lease_and_announces_the_transfer_before_it_sends_timeout_now() {
    RoleUnderTest leader = leading();
    Leadership leadership = leadership(leader);
    transfer(leader, B, 500);
    assertThat(leadership.isOver()).isTrue();
    assertThat(leader.ports.leadership()).isNull();
    assertThat(transferIdSentTo(leader, B)).isNotZero().isEqualTo(transferIdSentTo(leader, C));
    assertThat(timeoutsNow(leader)).isEmpty();

    acknowledge(leader, B);
    LogPosition last = leader.state().log().last();
    assertThat(timeoutsNow(leader))
        .containsExactly(
            new TimeoutNow(2, transferIdSentTo(leader, B), last, RoleUnderTest.STICKY_NANOS));
    assertThat(leader.sentTo(C, TimeoutNow.class)).isEmpty();
  }

  @Test
  void the_target_must_have_the_whole_log_and_acknowledge_the_transfer() {
    RoleUnderTest leader = leading();
    propose(leader, 8);
    leader.persistAll();
    transfer(leader, B, 500);
    acknowledge(leader, C);
    assertThat(leader.state().commitIndex()).isEqualTo(3);
    assertThat(timeoutsNow(leader)).isEmpty();
    leader.from(B, heartbeatReply(2, leader.lastTo(B, Heartbeat.class).sentNanos(), 2, 2));
    assertThat(timeoutsNow(leader)).isEmpty();
    acknowledge(leader, B);
    assertThat(timeoutsNow(leader)).hasSize(1);
  }

  @Test
  void timeout_now_is_sent_only_when_the_whole_log_is_committed() {
    RoleUnderTest leader =
        RoleUnderTest.recovered(
                new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c", "d", "e"), 1)
            .win()
            .persistAll();
    accept(leader, B);
    accept(leader, C);
    leader.elapse(100);
    leader.fire(Timeout.HEARTBEAT);
    propose(leader, 8);
    transfer(leader, B, 500);
    acknowledge(leader, B); // b has the whole log, but too few of the five members do
    assertThat(timeoutsNow(leader)).isEmpty();
    acknowledge(leader, C);
    assertThat(timeoutsNow(leader)).isEmpty(); // a majority also needs the leader's own write
    leader.persistAll();
    assertThat(timeoutsNow(leader)).hasSize(1);
  }

  @Test
  void timeout_now_is_repeated_at_each_heartbeat() {
    RoleUnderTest leader = leading();
    transfer(leader, B, 500);
    acknowledge(leader, B);
    acknowledge(leader, B);
    assertThat(timeoutsNow(leader)).hasSize(1);
    leader.elapse(100);
    leader.fire(Timeout.HEARTBEAT);
    assertThat(timeoutsNow(leader)).hasSize(2);
  }

  @Test
  void a_transfer_that_takes_too_long_is_aborted_and_the_leader_goes_on() {
    RoleUnderTest leader = leading();
    List<TransferOutcome> outcomes = transfer(leader, B, 200);
    OutcomeTest.Request request = propose(leader, 8);
    assertThat(leader.state().log().lastIndex()).isEqualTo(2);
    leader.elapse(200);
    leader.fire(Timeout.TRANSFER);
    assertThat(outcomes).singleElement().isInstanceOf(TransferOutcome.Aborted.class);
    assertThat(transferIdSentTo(leader, B)).isZero();
    assertThat(leader.state().log().lastIndex()).isEqualTo(3);
    assertThat(request.outcomes).isEmpty();
    assertThat(leader.kind()).isEqualTo(Role.LEADER);
  }

  @Test
  void a_transfer_is_limited_to_one_election_timeout() {
    RoleUnderTest leader = leading();
    transfer(leader, B, 60_000);
    assertThat(leader.ports.timers.get(Timeout.TRANSFER))
        .isEqualTo(leader.ports.now + 1_000 * MILLI);
  }

  @Test
  void a_leader_that_was_paused_past_the_deadline_sends_no_timeout_now() {
    RoleUnderTest leader = leading();
    List<TransferOutcome> outcomes = transfer(leader, B, 200);
    leader.elapse(201);
    acknowledge(leader, B);
    assertThat(timeoutsNow(leader)).isEmpty();
    assertThat(outcomes).singleElement().isInstanceOf(TransferOutcome.Aborted.class);
  }

  @Test
  void only_messages_sent_after_an_abort_count_for_the_lease() {
    RoleUnderTest leader = leading();
    transfer(leader, B, 200);
    Heartbeat during = leader.lastTo(C, Heartbeat.class);
    leader.elapse(200);
    leader.fire(Timeout.TRANSFER);
    leader.from(C, heartbeatReply(2, during.sentNanos(), 2, 2));
    assertThat(leader.ports.leadership()).isNull();
    acknowledge(leader, C);
    assertThat(leadership(leader).quorumSentNanos()).isGreaterThan(during.sentNanos());
    assertThat(leadership(leader).byTransfer()).isFalse();
  }

  @Test
  void the_default_target_is_the_up_to_date_voter_that_replied_last() {
    RoleUnderTest leader = leading();
    leader.elapse(10);
    leader.fire(Timeout.HEARTBEAT);
    acknowledge(leader, C);
    transfer(leader, null, 500);
    acknowledge(leader, C);
    assertThat(timeoutsNow(leader)).isEqualTo(leader.sentTo(C, TimeoutNow.class)).hasSize(1);
  }

  @Test
  void an_impossible_transfer_is_refused_and_the_leader_keeps_its_lease() {
    RoleUnderTest leader = leading();
    for (NodeId to : List.of(A, NodeId.of("x"))) {
      assertThat(transfer(leader, to, 500))
          .singleElement()
          .isInstanceOf(TransferOutcome.Refused.class);
    }
    leader.elapse(900);
    leader.from(C, heartbeatReply(2, leader.ports.now, 2, 2));
    leader.elapse(200);
    assertThat(transfer(leader, B, 500))
        .containsExactly(new TransferOutcome.Refused("b has not answered for an election timeout"));
    assertThat(leader.ports.leadership()).isNotNull();
    transfer(leader, C, 500);
    assertThat(transfer(leader, C, 500))
        .containsExactly(new TransferOutcome.Refused("a transfer to c is under way"));
  }

  @Test
  void a_follower_refuses_a_transfer_and_names_the_leader() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1));
    node.from(B, heartbeat(5));
    assertThat(transfer(node, C, 500)).containsExactly(new TransferOutcome.NotLeader(B));
  }

  // --- the target

  private static RoleUnderTest target() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1, 5));
    node.greeted();
    node.elapse(1_000);
    node.from(B, heartbeat(5).sentNanos(10).transferId(ID));
    return node;
  }

  private static final LogPosition LAST = new LogPosition(5, 2);

  @Test
  void the_target_starts_an_election_at_once_with_the_transfer_id() {
    RoleUnderTest node = target();
    node.from(B, new TimeoutNow(5, ID, LAST));
    assertThat(node.kind()).isEqualTo(Role.CANDIDATE);
    assertThat(node.lastTo(C, VoteRequest.class)).isEqualTo(new VoteRequest(6, LAST, ID));
    node.persistAll();
    node.from(C, new VoteReply(6, VoteVerdict.GRANT));
    assertThat(node.kind()).isEqualTo(Role.LEADER);
    node.persistAll();
    accept(node, C);
    node.deliver(new NodeCommand.Applied(3));
    assertThat(leadership(node).byTransfer()).isTrue();
  }

  @Test
  void a_stale_or_mismatched_timeout_now_is_ignored() {
    RoleUnderTest node = target();
    node.from(B, new TimeoutNow(4, ID, LAST)); // from an earlier term
    node.from(B, new TimeoutNow(5, ID + 1, LAST)); // for another transfer
    node.from(B, new TimeoutNow(5, ID, new LogPosition(5, 3))); // the target lacks an entry
    node.from(C, new TimeoutNow(5, ID, LAST)); // not from the leader
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
    node.from(B, heartbeat(5).sentNanos(20));
    node.from(B, new TimeoutNow(5, ID, LAST)); // the transfer was aborted
    node.from(B, new TimeoutNow(5, /* transferId= */ 0, LAST));
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
    assertThat(node.state().term()).isEqualTo(5);
  }

  @Test
  void a_message_from_before_the_abort_does_not_bring_the_transfer_back() {
    RoleUnderTest node = target();
    node.from(B, heartbeat(5).sentNanos(20));
    node.from(B, appendEntries(5, slice(terms(1, 5), 2, 2)).sentNanos(15).transferId(ID));
    node.from(B, new TimeoutNow(5, ID, LAST));
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
    node.from(
        B,
        heartbeat(5)
            .sentNanos(20)
            .transferId(ID)); // sent at the same time as the abort's heartbeat
    node.from(B, new TimeoutNow(5, ID, LAST));
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void a_target_that_has_just_restarted_ignores_timeout_now() {
    RoleUnderTest node = RoleUnderTest.follower(5, terms(1, 5));
    node.elapse(999);
    node.from(B, heartbeat(5).sentNanos(10).transferId(ID));
    node.from(B, new TimeoutNow(5, ID, LAST));
    assertThat(node.kind()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void a_target_that_does_not_win_falls_back_to_an_ordinary_pre_vote() {
    RoleUnderTest node = target();
    node.from(B, new TimeoutNow(5, ID, LAST));
    OutcomeTest.Request request = propose(node, 8);
    assertThat(request.outcomes).isEmpty();
    node.persistAll();
    node.elapse(2_000);
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(Role.PRE_CANDIDATE);
    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.NoLeader.class);
    PreVoteRequest asked = node.lastTo(C, PreVoteRequest.class);
    node.forgetSent();
    node.from(C, new PreVoteReply(7, asked.round(), VoteVerdict.GRANT));
    assertThat(node.lastTo(C, VoteRequest.class)).isEqualTo(new VoteRequest(7, LAST, NO_TRANSFER));
  }

  // --- the voters

  private static VoteVerdict vote(RoleUnderTest node, VoteRequest request) {
    node.from(C, request);
    node.persistAll();
    return node.lastTo(C, VoteReply.class).verdict();
  }

  @Test
  void a_voter_lifts_leader_stickiness_only_for_the_current_transfer() {
    assertThat(vote(target(), new VoteRequest(6, LAST, NO_TRANSFER)))
        .isEqualTo(VoteVerdict.HOLD_OFF);
    assertThat(vote(target(), new VoteRequest(6, LAST, ID + 1))).isEqualTo(VoteVerdict.HOLD_OFF);
    assertThat(vote(target(), new VoteRequest(7, LAST, ID))).isEqualTo(VoteVerdict.HOLD_OFF);
    assertThat(vote(target(), new VoteRequest(6, LAST, ID))).isEqualTo(VoteVerdict.GRANT);
    RoleUnderTest aborted = target();
    aborted.from(B, heartbeat(5).sentNanos(20));
    assertThat(vote(aborted, new VoteRequest(6, LAST, ID))).isEqualTo(VoteVerdict.HOLD_OFF);
    assertThat(aborted.state().term()).isEqualTo(5);
  }

  @Test
  void a_pre_vote_is_refused_by_stickiness_during_a_transfer_too() {
    RoleUnderTest node = target();
    node.from(C, new PreVoteRequest(6, /* round= */ 1, LAST));
    assertThat(node.lastTo(C, PreVoteReply.class).verdict()).isEqualTo(VoteVerdict.HOLD_OFF);
  }

  @Test
  void the_old_leader_votes_for_its_target_and_for_nobody_else() {
    for (NodeId asker : List.of(B, C)) {
      RoleUnderTest leader = leading();
      leader.greeted();
      transfer(leader, B, 500);
      LogPosition last = leader.state().log().last();
      leader.from(asker, new VoteRequest(3, last, transferIdSentTo(leader, B)));
      leader.persistAll();
      assertThat(leader.kind()).isEqualTo(asker.equals(B) ? Role.FOLLOWER : Role.LEADER);
      assertThat(leader.lastTo(asker, VoteReply.class).verdict())
          .isEqualTo(asker.equals(B) ? VoteVerdict.GRANT : VoteVerdict.HOLD_OFF);
    }
  }

  @Test
  void an_old_leader_still_votes_for_its_target_after_it_has_seen_the_new_term() {
    RoleUnderTest leader = leading();
    leader.greeted();
    transfer(leader, B, 500);
    long id = transferIdSentTo(leader, B);
    leader.from(C, heartbeatReply(3, leader.ports.now, 0, 0));
    assertThat(leader.kind()).isEqualTo(Role.FOLLOWER);
    leader.from(B, new VoteRequest(3, leader.state().log().last(), id));
    leader.persistAll();
    assertThat(leader.lastTo(B, VoteReply.class).verdict()).isEqualTo(VoteVerdict.GRANT);
  }

  // --- the clients

  @Test
  void held_local_requests_go_to_the_new_leader_and_forwarded_ones_are_refused() {
    RoleUnderTest leader = leading();
    List<TransferOutcome> outcomes = transfer(leader, B, 500);
    OutcomeTest.Request own = propose(leader, 8);
    leader.from(C, new ForwardProposal(2, 40, new Bytes(new byte[3])));
    leader.from(B, new VoteRequest(3, leader.state().log().last(), transferIdSentTo(leader, B)));
    OutcomeTest.Request between = propose(leader, 9);
    leader.persistAll();
    leader.forgetSent();
    LogEntry[] log = leader.log().toArray(LogEntry[]::new);
    leader.from(B, appendEntries(3, slice(log, 2, 2)).sentNanos(1));
    assertThat(outcomes).containsExactly(new TransferOutcome.Transferred(B, 3));
    List<Forwarded> forwarded = leader.lastTo(B, ForwardProposal.class).requests();
    assertThat(forwarded).extracting(f -> f.command().length()).containsExactly(8, 9);
    for (Forwarded forward : forwarded) {
      leader.from(B, new ForwardReply(3, forward.requestId(), new Outcome.Rejected("seen")));
    }
    assertThat(own.outcomes).containsExactly(new Outcome.Rejected("seen"));
    assertThat(between.outcomes).containsExactly(new Outcome.Rejected("seen"));
    assertThat(leader.lastTo(C, ForwardReply.class))
        .isEqualTo(new ForwardReply(2, 40, new Outcome.NotLeader(B)));
  }

  @Test
  void the_new_leader_appends_the_requests_that_arrived_during_its_election() {
    RoleUnderTest node = target();
    node.from(B, new TimeoutNow(5, ID, LAST));
    OutcomeTest.Request request = propose(node, 8);
    node.persistAll();
    node.from(C, new VoteReply(6, VoteVerdict.GRANT));
    assertThat(node.state().log().lastIndex()).isEqualTo(4); // the no-op entry and the request
    assertThat(request.outcomes).isEmpty();
  }

  @Test
  void a_voter_holds_requests_until_it_hears_from_the_new_leader() {
    RoleUnderTest node = target();
    vote(node, new VoteRequest(6, LAST, ID));
    OutcomeTest.Request request = propose(node, 8);
    assertThat(request.outcomes).isEmpty();
    node.from(C, heartbeat(6).sentNanos(1));
    assertThat(node.sentTo(C, ForwardProposal.class)).hasSize(1);
    node.from(C, new VoteRequest(6, LAST, ID)); // a duplicate, after the leader is known
    propose(node, 8);
    assertThat(node.sentTo(C, ForwardProposal.class)).hasSize(2);
  }

  @Test
  void held_requests_are_limited_by_max_uncommitted_bytes() {
    RoleUnderTest leader = leading();
    transfer(leader, B, 500);
    List<OutcomeTest.Request> requests = new ArrayList<>();
    for (int i = 0; i < 17; i++) {
      requests.add(propose(leader, 1 << 16)); // 16 of these reach the limit
    }
    assertThat(requests.get(15).outcomes).isEmpty();
    assertThat(requests.get(16).outcomes).singleElement().isInstanceOf(Outcome.Overloaded.class);
    assertThat(propose(leader, (1 << 16) + 1).outcomes)
        .singleElement()
        .isInstanceOf(Outcome.TooLarge.class);
    requests.get(0).complete(new Outcome.TimedOut(Duration.ZERO));
    leader.fire(Timeout.HEARTBEAT);
    assertThat(propose(leader, 1 << 16).outcomes).isEmpty();
  }

  @Test
  void a_leader_whose_storage_fails_aborts_the_transfer_and_refuses_the_held_requests() {
    RoleUnderTest leader = leading();
    List<TransferOutcome> outcomes = transfer(leader, B, 500);
    OutcomeTest.Request request = propose(leader, 8);
    leader.deliver(new NodeCommand.StorageFailed(new IllegalStateException("disk")));
    assertThat(outcomes).singleElement().isInstanceOf(TransferOutcome.Aborted.class);
    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.MemberFailed.class);
  }
}
