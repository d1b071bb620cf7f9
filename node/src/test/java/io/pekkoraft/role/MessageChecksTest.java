package io.pekkoraft.role;

import static io.pekkoraft.message.PeerMessage.NO_TRANSFER;
import static io.pekkoraft.role.Messages.appendAccepted;
import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.appendRefused;
import static io.pekkoraft.role.Messages.header;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.Messages.installSnapshot;
import static io.pekkoraft.role.Messages.installSnapshotReply;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.replication.ReplicationTest;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.rules.TermRule;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the checks on incoming messages, and their order: identity, leader stickiness, term. */
class MessageChecksTest {
  private static final LogEntry[] LOG = terms(1, 1);
  private static final long NEWER = 105;

  static List<PeerMessage> everyMessage() {
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(
            new LogPosition(9, 9), 9, RoleUnderTest.configuration("a", "b", "c"), "f", 1, "h");
    return List.of(
        new PreVoteRequest(NEWER, 1, new LogPosition(9, 9)),
        new PreVoteReply(NEWER, 1, VoteVerdict.LOG_BEHIND),
        new VoteRequest(NEWER, new LogPosition(9, 9), NO_TRANSFER),
        new VoteReply(NEWER, VoteVerdict.GRANT),
        heartbeat(NEWER).commitIndex(2).build(),
        heartbeatReply(NEWER).matchIndex(2).lastIndex(2).build(),
        appendEntries(NEWER, slice(LOG, 1, 2)).commitIndex(2).build(),
        appendAccepted(NEWER).previousIndex(1).index(2).build(),
        installSnapshot(NEWER, snapshot, new Bytes(new byte[1])).build(),
        installSnapshotReply(NEWER).snapshotIndex(9).nextOffset(1).done(true).build(),
        new OtherLife(NEWER),
        new ForwardProposal(NEWER, 1, new Bytes(new byte[1])),
        new ForwardReply(NEWER, 1, new Outcome.NoLeader("")));
  }

  private static Map<Header, IdentityRule.Verdict> wrongHeaders() {
    Map<Header, IdentityRule.Verdict> headers = new LinkedHashMap<>();
    headers.put(
        header(B, A).group(new GroupIdentity("other", "group", 1)).build(),
        IdentityRule.Verdict.WRONG_CLUSTER);
    headers.put(
        header(B, A).group(new GroupIdentity("cluster", "other", 1)).build(),
        IdentityRule.Verdict.WRONG_GROUP);
    headers.put(
        header(B, A).group(new GroupIdentity("cluster", "group", 2)).build(),
        IdentityRule.Verdict.WRONG_GROUP);
    headers.put(header(B, C).build(), IdentityRule.Verdict.WRONG_NODE);
    headers.put(header(B, A).toIncarnation(2).build(), IdentityRule.Verdict.OTHER_INCARNATION);
    headers.put(header(B, A).toLife(8).build(), IdentityRule.Verdict.OTHER_LIFE);
    headers.put(header(B, A).fromIncarnation(2).build(), IdentityRule.Verdict.SENDER_INCARNATION);
    headers.put(header(A, A).build(), IdentityRule.Verdict.OWN_NAME);
    headers.put(
        header(B, A).features(Header.OLDER_RELEASE).build(), IdentityRule.Verdict.OLDER_RELEASE);
    return headers;
  }

  @ParameterizedTest
  @MethodSource("everyMessage")
  void a_message_with_a_wrong_header_changes_neither_term_nor_timers(PeerMessage message) {
    wrongHeaders()
        .forEach((header, verdict) -> {
          RoleUnderTest node = RoleUnderTest.follower(5, LOG);
          node.elapse(5_000);
          long heard = node.runtime.contact().atNanos();
          Map<Timeout, Long> timers = Map.copyOf(node.ports.timers);
          node.deliver(new Envelope(header, message));

          assertThat(node.ports.dropped).as("%s", header).containsExactly(verdict);
          assertThat(node.state().term()).isEqualTo(5);
          assertThat(node.state().commitIndex()).isZero();
          assertThat(node.runtime.contact().atNanos()).isEqualTo(heard);
          assertThat(node.ports.timers).isEqualTo(timers);
          assertThat(node.ports.writes).isEmpty();
          assertThat(node.sent()).allMatch(OtherLife.class::isInstance);
        });
  }

  @ParameterizedTest
  @MethodSource("everyMessage")
  void a_reply_without_a_boot_id_or_from_a_non_member_is_dropped(PeerMessage message) {
    RoleUnderTest node = RoleUnderTest.follower(5, LOG);
    if (message.answers()) {
      node.deliver(new Envelope(header(B, A).toLife(Header.UNKNOWN_LIFE).build(), message));
      node.deliver(new Envelope(header(NodeId.of("stranger"), A).build(), message));
      assertThat(node.ports.dropped)
          .containsExactly(IdentityRule.Verdict.OTHER_LIFE, IdentityRule.Verdict.NOT_A_MEMBER);
      assertThat(node.state().term()).isEqualTo(5);
    }
  }

  @ParameterizedTest
  @MethodSource("everyMessage")
  void only_vote_requests_are_accepted_from_a_non_member(PeerMessage message) {
    RoleUnderTest node = RoleUnderTest.follower(5, LOG);
    Header stranger = header(NodeId.of("stranger"), A).build();
    long heard = node.runtime.contact().atNanos();
    node.deliver(new Envelope(stranger, message));
    if (message instanceof PreVoteRequest || message instanceof VoteRequest) {
      assertThat(node.ports.dropped).isEmpty();
    } else {
      assertThat(node.ports.dropped).containsExactly(IdentityRule.Verdict.NOT_A_MEMBER);
      assertThat(node.state().term()).isEqualTo(5);
      assertThat(node.runtime.contact().atNanos()).isEqualTo(heard);
      assertThat(node.ports.writes).isEmpty();
    }
  }

  @Test
  void a_timeout_now_from_a_non_member_is_dropped() {
    only_vote_requests_are_accepted_from_a_non_member(
        new PeerMessage.TimeoutNow(6, /* transferId= */ 1, LogPosition.ZERO));
  }

  @ParameterizedTest
  @MethodSource("everyMessage")
  void messages_are_ignored_before_recovery_and_after_a_failure(PeerMessage message) {
    RoleUnderTest recovering = new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c");
    recovering.from(B, message);
    assertThat(recovering.kind()).isEqualTo(RaftStatus.Role.RECOVERING);
    assertThat(recovering.sent()).isEmpty();

    RoleUnderTest failed = RoleUnderTest.follower(5, LOG);
    failed.deliver(
        new io.pekkoraft.message.NodeCommand.StorageFailed(new IllegalStateException("disk")));
    failed.from(B, message);
    assertThat(failed.kind()).isEqualTo(RaftStatus.Role.FAILED);
    assertThat(failed.sent()).isEmpty();
    assertThat(failed.ports.writes).isEmpty();
  }

  // --- leader stickiness is checked before the term

  @Test
  void a_vote_request_does_not_change_the_term_while_leader_stickiness_applies() {
    RoleUnderTest node = RoleUnderTest.follower(5, LOG);
    node.greeted();
    node.elapse(999);
    node.from(B, new VoteRequest(NEWER, new LogPosition(9, 9), NO_TRANSFER));

    assertThat(node.lastTo(B, VoteReply.class)).isEqualTo(new VoteReply(5, VoteVerdict.HOLD_OFF));
    assertThat(node.state().term()).isEqualTo(5);

    node.elapse(1);
    node.from(B, new VoteRequest(NEWER, new LogPosition(9, 9), NO_TRANSFER));
    assertThat(node.state().term()).isEqualTo(NEWER);
    assertThat(node.state().votedFor()).isEqualTo(B);
  }

  @Test
  void a_change_of_term_does_not_end_leader_stickiness() {
    RoleUnderTest node = RoleUnderTest.follower(5, LOG);
    node.greeted();
    node.elapse(5_000);
    node.from(B, heartbeat(5));
    node.from(C, appendRefused(7)); // c is in term 7
    assertThat(node.state().term()).isEqualTo(7);
    node.from(C, new VoteRequest(8, new LogPosition(9, 9), NO_TRANSFER));
    assertThat(node.lastTo(C, VoteReply.class).verdict()).isEqualTo(VoteVerdict.HOLD_OFF);

    node.from(
        B, new VoteRequest(8, new LogPosition(9, 9), NO_TRANSFER)); // b, the last leader, is exempt
    node.persistAll();
    assertThat(node.lastTo(B, VoteReply.class)).isEqualTo(new VoteReply(8, VoteVerdict.GRANT));
  }

  @Test
  void a_leader_refuses_votes_until_it_steps_down() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    leader.greeted();
    leader.elapse(3_000); // after a pause, a vote request may be handled before waiting replies
    leader.from(B, new VoteRequest(9, new LogPosition(9, 9), NO_TRANSFER));
    assertThat(leader.lastTo(B, VoteReply.class).verdict()).isEqualTo(VoteVerdict.HOLD_OFF);
    assertThat(leader.kind()).isEqualTo(RaftStatus.Role.LEADER);

    leader.beat(9);
    assertThat(leader.kind()).isEqualTo(RaftStatus.Role.FOLLOWER);
    leader.from(B, new VoteRequest(9, new LogPosition(9, 9), NO_TRANSFER));
    leader.persistAll();
    assertThat(leader.lastTo(B, VoteReply.class)).isEqualTo(new VoteReply(9, VoteVerdict.GRANT));
  }

  @Test
  void leader_stickiness_also_applies_to_a_deposed_leader() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    leader.elapse(500);
    leader.from(C, appendRefused(7));
    leader.from(B, new VoteRequest(8, new LogPosition(9, 9), NO_TRANSFER));

    assertThat(leader.lastTo(B, VoteReply.class).verdict()).isEqualTo(VoteVerdict.HOLD_OFF);
  }

  // --- pre-votes change nothing

  @Test
  void a_pre_vote_request_changes_nothing_at_its_receiver() { // thesis 9.6
    RoleUnderTest node = RoleUnderTest.follower(5, LOG);
    node.elapse(5_000);
    long heard = node.runtime.contact().atNanos();
    Map<Timeout, Long> timers = Map.copyOf(node.ports.timers);
    node.from(B, new PreVoteRequest(NEWER, 3, new LogPosition(9, 9)));

    assertThat(node.lastTo(B, PreVoteReply.class))
        .isEqualTo(new PreVoteReply(NEWER, 3, VoteVerdict.GRANT));
    assertThat(node.state().term()).isEqualTo(5);
    assertThat(node.state().votedFor()).isNull();
    assertThat(node.runtime.contact().atNanos()).isEqualTo(heard);
    assertThat(node.ports.timers).isEqualTo(timers);
    assertThat(node.ports.writes).isEmpty();
  }

  @Test
  void a_pre_vote_refusal_carries_the_voters_current_term_and_its_receiver_adopts_that_term() {
    RoleUnderTest node = RoleUnderTest.follower(5, LOG);
    node.elapse(5_000);
    node.from(B, new PreVoteRequest(3, /* round= */ 3, new LogPosition(9, 9)));
    assertThat(node.lastTo(B, PreVoteReply.class))
        .isEqualTo(new PreVoteReply(5, /* round= */ 3, VoteVerdict.OLD_TERM));

    node.from(B, new PreVoteReply(9, /* round= */ 99, VoteVerdict.LOG_BEHIND));
    assertThat(node.state().term()).isEqualTo(9);
    assertThat(node.state().votedFor()).isNull();
  }

  // --- term

  @Test
  void the_leader_of_an_older_term_is_told_the_newer_term() { // Raft 5.1
    RoleUnderTest node = RoleUnderTest.follower(5, LOG);
    node.from(B, heartbeat(4).commitIndex(2).sentNanos(7));
    assertThat(node.lastTo(B, HeartbeatReply.class))
        .isEqualTo(heartbeatReply(5).sentNanos(7).build());
    assertThat(node.runtime.contact().leaderOf(5)).isNull();
  }

  @Test
  void a_term_above_the_limit_is_dropped_with_an_alarm() {
    RoleUnderTest node = RoleUnderTest.follower(5, LOG);
    node.from(B, heartbeat(5 + 1_000_000_000));
    assertThat(node.state().term()).isEqualTo(1_000_000_005);
    node.from(B, heartbeat(TermRule.LIMIT + 1));
    assertThat(node.state().term()).isEqualTo(1_000_000_005);
    assertThat(node.ports.alarms).hasSize(1);
  }

  @ParameterizedTest
  @MethodSource("everyMessage")
  void terms_are_compared_except_for_the_exempt_message_types(PeerMessage message) {
    boolean unrelated =
        message instanceof PreVoteRequest
            || message instanceof OtherLife
            || message instanceof ForwardProposal
            || message instanceof ForwardReply;
    assertThat(TermRule.decide(message, NEWER - 1))
        .isEqualTo(unrelated ? TermRule.Verdict.UNRELATED : TermRule.Verdict.NEWER);
    assertThat(TermRule.decide(message, NEWER))
        .isEqualTo(unrelated ? TermRule.Verdict.UNRELATED : TermRule.Verdict.CURRENT);
    assertThat(TermRule.decide(message, NEWER + 1))
        .isEqualTo(unrelated ? TermRule.Verdict.UNRELATED : TermRule.Verdict.OLDER);
  }

  @Test
  void the_term_of_a_granted_pre_vote_is_not_compared() {
    assertThat(TermRule.decide(new PreVoteReply(9, /* round= */ 1, VoteVerdict.GRANT), 1))
        .isEqualTo(TermRule.Verdict.UNRELATED);
  }

  @Test
  void two_leaders_in_one_term_stop_the_node_and_change_nothing() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    List<LogEntry> before = leader.log();
    leader.from(B, appendEntries(2, slice(terms(1, 2, 2), 1, 3)).commitIndex(3));

    assertThat(leader.kind()).isEqualTo(RaftStatus.Role.FAILED);
    assertThat(leader.ports.alarms).hasSize(1);
    assertThat(leader.log()).isEqualTo(before);

    RoleUnderTest follower = RoleUnderTest.follower(2, LOG);
    follower.from(B, heartbeat(2));
    follower.from(C, heartbeat(2));
    assertThat(follower.kind()).isEqualTo(RaftStatus.Role.FAILED);
  }
}
