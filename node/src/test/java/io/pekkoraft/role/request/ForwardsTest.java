package io.pekkoraft.role.request;

import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.applied;
import static io.pekkoraft.role.Messages.header;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.Messages.installSnapshot;
import static io.pekkoraft.role.OutcomeTest.propose;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.replication.ReplicationTest.accept;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.message.Bundles;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.PeerMessage.Placed;
import io.pekkoraft.role.OutcomeTest;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.apply.ResultSamples;
import io.pekkoraft.role.replication.ReplicationTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests the outcomes of forwarded requests when the leader does not reply. In most tests, node b
 * leads term 2 and dies, and node c then leads term 3. The member under test follows each in turn.
 * The tests tell that member's commands apart by their sizes, 5 and 6 bytes.
 */
class ForwardsTest {

  /** Builds a log from pairs of term and payload size. A size of 0 gives a no-op entry. */
  private static LogEntry[] log(int... termsAndBytes) {
    List<LogEntry> log = new ArrayList<>();
    long hash = ChainHash.EMPTY;
    for (int i = 0; i < termsAndBytes.length; i += 2) {
      int bytes = termsAndBytes[i + 1];
      LogEntry.Kind kind = bytes == 0 ? LogEntry.Kind.NO_OP : LogEntry.Kind.COMMAND;
      LogEntry entry =
          LogEntry.following(hash, log.size() + 1, termsAndBytes[i], kind, new byte[bytes]);
      log.add(entry);
      hash = entry.hash();
    }
    return log.toArray(LogEntry[]::new);
  }

  private static RoleUnderTest followerOfB() {
    RoleUnderTest node = RoleUnderTest.follower(1);
    append(node, B, 2, log(2, 0), 0, 0);
    return node;
  }

  /**
   * Delivers the entries after {@code previous}. {@code placed} tells the member which of those
   * entries hold its forwarded requests.
   */
  private static void append(
      RoleUnderTest node,
      NodeId leader,
      long term,
      LogEntry[] log,
      int previous,
      long commit,
      Placed... placed) {
    node.from(
        leader,
        appendEntries(term, slice(log, previous, log.length))
            .commitIndex(commit)
            .placed(List.of(placed)));
  }

  private static long lastRequestIdTo(RoleUnderTest node, NodeId leader) {
    return node.lastForwardedTo(leader).requestId();
  }

  // --- the member that forwarded

  private static List<Forwarded> forwardedWhileBLeadsFor(RoleUnderTest node, int seconds) {
    for (int i = 0; i < 10 * seconds; i++) {
      node.elapse(100);
      node.from(B, heartbeat(2));
    }
    return node.sentTo(B, ForwardProposal.class).stream()
        .flatMap(forward -> forward.requests().stream())
        .toList();
  }

  @Test
  void an_unacknowledged_request_is_resent_unchanged_with_backoff() {
    RoleUnderTest node = followerOfB();
    propose(node, 5);
    Forwarded request = node.lastForwardedTo(B);

    assertThat(forwardedWhileBLeadsFor(node, 6)).containsExactly(request, request, request);
  }

  @Test
  void an_appended_request_is_not_resent() {
    RoleUnderTest node = followerOfB();
    propose(node, 5);
    Forwarded request = node.lastForwardedTo(B);
    append(node, B, 2, log(2, 0, 2, 5), 1, 0, new Placed(2, request.requestId()));

    assertThat(forwardedWhileBLeadsFor(node, 6)).containsExactly(request);
  }

  @Test
  void a_request_in_the_log_is_answered_by_this_nodes_own_state_machine() {
    RoleUnderTest node = followerOfB();
    OutcomeTest.Request request = propose(node, 5);
    append(node, B, 2, log(2, 0, 2, 5), 1, 0, new Placed(2, lastRequestIdTo(node, B)));
    assertThat(node.ports.appliedRequests).isEmpty();

    append(node, C, 3, log(2, 0, 2, 5, 3, 0), 2, 3);
    apply(node, 2, new Outcome.Committed(2, new byte[0]));
    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.Committed.class);
    assertThat(node.sentTo(C, ForwardProposal.class)).isEmpty();
  }

  /** Completes the entry's request, as the local state machine would. */
  private static void apply(RoleUnderTest node, int index, Outcome outcome) {
    ClientRequest waiting = node.ports.appliedRequests.get(index - 1);
    assertThat(waiting).as("the request of entry " + index).isNotNull();
    waiting.complete(outcome);
  }

  @Test
  void a_request_waits_for_the_leaders_reply_when_the_local_state_machine_fails() {
    for (boolean leaderDies : new boolean[] {false, true}) {
      RoleUnderTest node = followerOfB();
      OutcomeTest.Request request = propose(node, 5);
      long number = lastRequestIdTo(node, B);
      append(node, B, 2, log(2, 0, 2, 5), 1, 2, new Placed(2, number));
      apply(node, 2, new Outcome.Indeterminate("the state machine threw"));
      assertThat(request.outcomes).isEmpty();

      if (leaderDies) {
        append(node, C, 3, log(2, 0, 2, 5, 3, 0), 2, 3);
        assertThat(request.outcomes)
            .singleElement()
            .isInstanceOfSatisfying(
                Outcome.Indeterminate.class,
                unknown -> assertThat(unknown.reason()).contains("threw", "leader of term 2"));
      } else {
        node.from(B, new ForwardReply(2, number, new Outcome.Committed(2, new byte[0])));
        assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.Committed.class);
      }
    }
  }

  /** The leader's result hash arrives before this member has applied the entry. */
  @Test
  void a_member_whose_results_differ_leaves_the_answer_to_the_leader() {
    RoleUnderTest node = followerOfB();
    ResultHistory ofLeader = new ResultHistory();
    ofLeader.add(node.state().log().entry(1), 7, true);
    node.from(
        B, heartbeat(2).commitIndex(1).results(ResultSamples.of(ofLeader, 0)).durableIndex(1));
    node.ports.results().add(node.state().log().entry(1), 8, true);
    node.deliver(applied(1).build());
    OutcomeTest.Request request = propose(node, 5);
    long number = lastRequestIdTo(node, B);
    append(node, B, 2, log(2, 0, 2, 5), 1, 2, new Placed(2, number));
    assertThat(node.ports.appliedRequests).containsExactly(null, null);

    node.from(B, new ForwardReply(2, number, new Outcome.Committed(2, new byte[0])));
    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_request_is_retried_with_the_next_leader_once_the_log_shows_that_it_was_not_appended() {
    RoleUnderTest node = followerOfB();
    OutcomeTest.Request request = propose(node, 5);
    append(node, B, 2, log(2, 0, 2, 5), 1, 0); // an equal command from another client
    append(node, C, 3, log(2, 0, 2, 5, 3, 0), 2, 2);
    assertThat(node.sentTo(C, ForwardProposal.class)).isEmpty(); // term 3 has no commit yet

    node.from(C, heartbeat(3).commitIndex(3).sentNanos(1));
    assertThat(node.lastTo(C, ForwardProposal.class).term()).isEqualTo(3);
    Forwarded again = node.lastForwardedTo(C);
    node.from(B, new ForwardReply(2, again.requestId() - 1, new Outcome.NotLeader(null))); // late
    assertThat(request.outcomes).isEmpty();
    node.from(C, new ForwardReply(3, again.requestId(), new Outcome.Committed(4, new byte[0])));
    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_request_whose_entry_was_replaced_goes_to_the_next_leader() {
    RoleUnderTest node = followerOfB();
    propose(node, 5);
    append(node, B, 2, log(2, 0, 2, 5), 1, 0, new Placed(2, lastRequestIdTo(node, B)));
    append(node, C, 3, log(2, 0, 3, 0), 1, 2);

    assertThat(node.ports.appliedRequests).containsExactly(null, null);
    assertThat(node.sentTo(C, ForwardProposal.class)).hasSize(1);
  }

  @Test
  void a_request_that_matches_an_entry_of_unknown_origin_is_indeterminate() {
    RoleUnderTest node = followerOfB();
    OutcomeTest.Request inDoubt = propose(node, 5);
    OutcomeTest.Request other = propose(node, 6);
    append(node, C, 3, log(2, 0, 2, 5, 3, 0), 1, 3); // entry 2 comes from c, without a request id

    assertThat(inDoubt.outcomes).singleElement().isInstanceOf(Outcome.Indeterminate.class);
    assertThat(other.outcomes).isEmpty();
    assertThat(node.sentTo(C, ForwardProposal.class))
        .flatExtracting(ForwardProposal::requests)
        .extracting(forwarded -> forwarded.command().length())
        .containsExactly(6);
  }

  @Test
  void a_request_is_indeterminate_if_the_leader_did_not_know_the_boot_id_of_its_sender() {
    RoleUnderTest node = followerOfB();
    OutcomeTest.Request request = propose(node, 5);
    Header known = node.headerFrom(B);
    Header unknown =
        header(B, known.to())
            .group(known.group())
            .fromLife(known.fromLife())
            .toLife(Header.UNKNOWN_LIFE)
            .build();
    node.deliver(new Envelope(unknown, appendEntries(2, slice(log(2, 0, 2, 5), 1, 2)).build()));
    append(node, C, 3, log(2, 0, 2, 5, 3, 0), 2, 3);

    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.Indeterminate.class);
  }

  @Test
  void a_request_that_may_be_in_a_snapshot_is_indeterminate_at_once() {
    RoleUnderTest node = followerOfB();
    OutcomeTest.Request request = propose(node, 5);
    LogEntry last = log(2, 0, 2, 5, 3, 0)[2];
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(
            last.position(),
            last.hash(),
            RoleUnderTest.configuration("a", "b", "c"),
            "snapshot",
            1,
            "hash");
    node.from(C, installSnapshot(3, snapshot, new Bytes(new byte[1])));
    node.deliver(
        new NodeCommand.SnapshotPartStored(snapshot, /* nextOffset= */ 1, /* complete= */ true));

    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.Indeterminate.class);
  }

  @Test
  void an_indeterminate_reply_from_the_leader_is_not_final() {
    RoleUnderTest node = followerOfB();
    OutcomeTest.Request request = propose(node, 5);
    long number = lastRequestIdTo(node, B);
    node.from(B, new ForwardReply(2, number, new Outcome.Indeterminate("it stopped leading")));
    assertThat(request.outcomes).isEmpty();

    node.from(B, new ForwardReply(2, number, new Outcome.Committed(2, new byte[0])));
    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_request_waits_for_the_next_leader_when_the_former_leader_refuses_it() {
    RoleUnderTest node = followerOfB();
    OutcomeTest.Request request = propose(node, 5);
    node.from(B, new ForwardReply(2, lastRequestIdTo(node, B), new Outcome.NotLeader(C)));
    assertThat(request.outcomes).isEmpty();

    node.from(C, heartbeat(3));
    assertThat(node.sentTo(C, ForwardProposal.class)).hasSize(1);
  }

  @Test
  void a_refused_request_fails_if_no_new_leader_is_elected() {
    RoleUnderTest node = followerOfB();
    OutcomeTest.Request request = propose(node, 5);
    node.from(B, new ForwardReply(2, lastRequestIdTo(node, B), new Outcome.NotLeader(null)));
    node.elapse(2_000);
    node.fire(Timeout.ELECTION);

    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.NoLeader.class);
  }

  @Test
  void a_member_that_becomes_the_leader_completes_the_requests_that_it_had_forwarded() {
    RoleUnderTest node = followerOfB();
    OutcomeTest.Request kept = propose(node, 5);
    append(node, B, 2, log(2, 0, 2, 5), 1, 0, new Placed(2, lastRequestIdTo(node, B)));
    OutcomeTest.Request lost = propose(node, 6);
    node.persistAll().win().persistAll();
    accept(node, C);

    apply(node, 2, new Outcome.Committed(2, new byte[0]));
    assertThat(kept.outcomes).singleElement().isInstanceOf(Outcome.Committed.class);
    assertThat(node.state().log().entry(4).payload()).hasSize(6);
    node.persistAll();
    accept(node, C);
    assertThat(node.ports.appliedRequests.get(3)).isSameAs(lost);
  }

  @Test
  void requests_that_came_together_are_forwarded_together_in_their_order() {
    RoleUnderTest node = followerOfB();
    List<ClientRequest> requests = new ArrayList<>();
    for (int i = 0; i < Bundles.MOST + 1; i++) {
      requests.add(new OutcomeTest.Request(i % 7));
    }
    node.deliver(new NodeCommand.Proposals(requests));

    List<ForwardProposal> sent = node.sentTo(B, ForwardProposal.class);
    assertThat(sent).extracting(all -> all.requests().size()).containsExactly(Bundles.MOST, 1);
    assertThat(sent)
        .flatExtracting(ForwardProposal::requests)
        .extracting(Forwarded::command)
        .isEqualTo(requests.stream().map(request -> new Bytes(request.command())).toList());
  }

  @Test
  void a_forwarded_batch_is_limited_by_max_append_bytes() {
    RoleUnderTest node = followerOfB();
    int most = RoleUnderTest.SETTINGS.maxAppendBytes();
    int largest = RoleUnderTest.SETTINGS.maxCommandBytes();
    int fit = most / largest;
    node.deliver(
        new NodeCommand.Proposals(
            Collections.nCopies(fit + 1, 0).stream()
                .<ClientRequest>map(each -> new OutcomeTest.Request(largest))
                .toList()));

    assertThat(node.sentTo(B, ForwardProposal.class))
        .extracting(all -> all.requests().size())
        .containsExactly(fit, 1);
  }

  @Test
  void the_requests_of_a_batch_complete_independently() {
    RoleUnderTest node = followerOfB();
    List<OutcomeTest.Request> requests =
        List.of(new OutcomeTest.Request(1), new OutcomeTest.Request(2), new OutcomeTest.Request(3));
    node.deliver(new NodeCommand.Proposals(List.copyOf(requests)));
    long first = node.lastTo(B, ForwardProposal.class).requests().get(0).requestId();
    node.from(
        B,
        new ForwardReply(
            2,
            List.of(
                new Answered(first + 2, new Outcome.NotLeader(null)),
                new Answered(first, new Outcome.Rejected("no")))));
    assertThat(requests.get(0).outcomes).containsExactly(new Outcome.Rejected("no"));
    assertThat(requests.get(1).outcomes).isEmpty();

    node.from(C, heartbeat(3)); // the refused request is retried with c
    assertThat(node.lastForwardedTo(C).command().length()).isEqualTo(3);
    assertThat(node.sentTo(C, ForwardProposal.class)).hasSize(1);
  }

  // --- the leader

  @Test
  void a_forwarded_batch_is_appended_together_and_answered_together() {
    RoleUnderTest leader = ReplicationTest.caughtUp(); // term 2, with two entries
    leader.forgetSent();
    List<Forwarded> requests = new ArrayList<>();
    for (int bytes : new int[] {5, RoleUnderTest.SETTINGS.maxCommandBytes() + 1, 6}) {
      requests.add(
          new Forwarded(17 + requests.size(), new Bytes(new byte[bytes]), LogEntry.Kind.COMMAND));
    }
    leader.from(B, new ForwardProposal(2, requests));
    assertThat(leader.sentTo(C, AppendEntries.class)).hasSize(1);
    assertThat(leader.lastTo(B, AppendEntries.class).placed())
        .containsExactly(new Placed(3, 17), new Placed(4, 19));
    assertThat(leader.lastOutcomeTo(B)).isInstanceOf(Outcome.TooLarge.class);

    accept(leader, C);
    leader.persistAll();
    for (int index = 3; index <= 4; index++) {
      apply(leader, index, new Outcome.Committed(index, new byte[0]));
    }
    assertThat(leader.sentTo(B, ForwardReply.class)).hasSize(1);
    leader.deliver(new NodeCommand.Applied(4));
    assertThat(leader.lastTo(B, ForwardReply.class).outcomes())
        .extracting(Answered::requestId)
        .containsExactly(17L, 19L);
  }

  @Test
  void a_full_batch_of_results_is_sent_at_once() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    forward(leader, B, 17);
    accept(leader, C);
    leader.persistAll();
    byte[] result = new byte[RoleUnderTest.SETTINGS.maxAppendBytes()];
    apply(leader, 3, new Outcome.Committed(3, result));

    assertThat(leader.lastOutcomeTo(B)).isInstanceOf(Outcome.Committed.class);
  }

  private static void forward(RoleUnderTest leader, NodeId from, long requestId) {
    leader.from(from, new ForwardProposal(2, requestId, new Bytes(new byte[5])));
  }

  @Test
  void a_leader_tells_each_follower_which_entries_are_its_requests() {
    RoleUnderTest leader = ReplicationTest.caughtUp(); // term 2, with two entries
    forward(leader, B, 17);
    forward(leader, C, 17);
    Map<NodeId, List<Placed>> told = Map.of(B, new ArrayList<>(), C, new ArrayList<>());
    told.forEach((follower, placed) ->
        leader
            .sentTo(follower, AppendEntries.class)
            .forEach(append -> placed.addAll(append.placed())));

    assertThat(told)
        .isEqualTo(Map.of(B, List.of(new Placed(3, 17)), C, List.of(new Placed(4, 17))));
  }

  @Test
  void request_ids_are_resent_with_their_entries_unless_the_follower_has_restarted() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    forward(leader, B, 17);
    accept(leader, C);
    leader.persistAll(); // commits the entry
    leader.beat(1);
    leader.forgetSent();
    leader.from(B, ReplicationTest.heartbeatReply(2, leader.ports.now, 2, 2)); // b lacks entry 3
    assertThat(leader.lastTo(B, AppendEntries.class).placed()).containsExactly(new Placed(3, 17));

    leader.restart(B, 777);
    leader.forgetSent();
    leader.from(B, ReplicationTest.heartbeatReply(2, leader.ports.now, 2, 2));
    assertThat(leader.lastTo(B, AppendEntries.class).slice().lastIndex()).isEqualTo(3);
    assertThat(leader.lastTo(B, AppendEntries.class).placed()).isEmpty();
  }

  @Test
  void a_result_that_is_too_large_to_send_is_reported_as_indeterminate() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    forward(leader, B, 17);
    accept(leader, C);
    leader.persistAll();
    int most = RoleUnderTest.SETTINGS.maxAppendBytes();
    leader.ports.appliedRequests.get(2).complete(new Outcome.Committed(3, new byte[most + 1]));
    leader.deliver(new NodeCommand.Applied(3));

    assertThat(leader.lastOutcomeTo(B))
        .isInstanceOfSatisfying(
            Outcome.Indeterminate.class,
            unknown -> assertThat(unknown.reason()).contains("committed at index 3"));
  }
}
