package io.pekkoraft.role.replication;

import static io.pekkoraft.message.PeerMessage.NO_TRANSFER;
import static io.pekkoraft.role.Messages.appendAccepted;
import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.appendRefused;
import static io.pekkoraft.role.Messages.applied;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.STICKY_NANOS;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.Messages;
import io.pekkoraft.role.OutcomeTest;
import io.pekkoraft.role.RoleUnderTest;
import org.junit.jupiter.api.Test;

/**
 * Tests log replication at the leader and at the follower (Raft 5.3). Lost messages are resent, and
 * only durable entries count.
 */
public class ReplicationTest {

  // --- follower

  @Test
  void a_heartbeat_reply_reports_a_match_only_once_the_term_is_durable() {
    LogEntry[] log = terms(1, 1, 1);
    RoleUnderTest node = RoleUnderTest.follower(1, log);
    node.from(B, appendEntries(2, slice(log, 3, 3))); // matches, but term 2 is not on disk
    node.from(B, heartbeat(2).sentNanos(1));
    // After a crash now, the node would restart in term 1, and the leader of term 1 could still
    // replace these entries.
    assertThat(node.lastTo(B, HeartbeatReply.class).matchIndex()).isZero();

    node.persistAll();
    node.from(B, heartbeat(2).sentNanos(2));
    assertThat(node.lastTo(B, HeartbeatReply.class).matchIndex()).isEqualTo(3);
  }

  @Test
  void an_append_is_acknowledged_only_once_it_is_durable() {
    LogEntry[] log = terms(1, 1, 2);
    RoleUnderTest node =
        RoleUnderTest.follower(2, slice(log, 0, 2).entries().toArray(LogEntry[]::new));
    node.from(B, appendEntries(2, slice(log, 2, 3)));
    assertThat(node.sentTo(B, AppendReply.class)).isEmpty();

    node.persist();
    AppendReply reply = node.lastTo(B, AppendReply.class);
    assertThat(reply.success()).isTrue();
    assertThat(reply.index()).isEqualTo(3);
  }

  @Test
  void entries_that_are_truncated_during_their_write_do_not_count_as_durable() {
    LogEntry[] old = terms(1, 1, 1, 1);
    LogEntry[] other = terms(1, 1, 3);
    RoleUnderTest node =
        RoleUnderTest.follower(2, slice(old, 0, 1).entries().toArray(LogEntry[]::new));
    node.from(B, appendEntries(2, slice(old, 1, 4)));
    node.from(C, appendEntries(3, slice(other, 2, 3)));
    node.persist();
    assertThat(node.runtime.durableIndex()).isEqualTo(2);
    assertThat(node.sentOf(AppendReply.class)).isEmpty(); // the reply for term 2 was dropped

    node.persist();
    assertThat(node.runtime.durableIndex()).isEqualTo(3);
    assertThat(node.lastTo(C, AppendReply.class).index()).isEqualTo(3);
  }

  @Test
  void a_follower_commits_only_entries_that_are_known_to_match() {
    LogEntry[] mine = terms(1, 2, 2, 2);
    LogEntry[] leaders = terms(1, 3, 3, 3);
    RoleUnderTest node = RoleUnderTest.follower(2, mine);
    node.from(B, appendEntries(3, slice(leaders, 1, 1)).commitIndex(4)); // empty append, commit 4
    assertThat(node.state().commitIndex()).isEqualTo(1);
    node.from(B, heartbeat(3).commitIndex(4));
    assertThat(node.state().commitIndex()).isEqualTo(1);
  }

  @Test
  void an_unverified_tail_is_not_reported_as_matching() {
    RoleUnderTest node = RoleUnderTest.follower(2, terms(1, 1, 2, 2, 2));
    node.from(B, appendEntries(3, slice(terms(1, 1, 3, 3), 1, 2)));
    node.persistAll();
    node.from(B, heartbeat(3).sentNanos(1));

    HeartbeatReply reply = node.lastTo(B, HeartbeatReply.class);
    assertThat(reply.matchIndex()).isEqualTo(2);
    assertThat(reply.lastIndex()).isEqualTo(2);
  }

  @Test
  void a_shorter_older_append_does_not_cut_a_matching_log() {
    LogEntry[] log = terms(1, 1, 1, 1);
    RoleUnderTest node = RoleUnderTest.follower(1, log);
    node.from(B, appendEntries(1, slice(log, 0, 2)));
    assertThat(node.log()).containsExactly(log);
    assertThat(node.lastTo(B, AppendReply.class).index()).isEqualTo(2);
  }

  // --- leader

  @Test
  void a_lost_append_is_detected_even_if_the_follower_has_a_long_conflicting_log() {
    RoleUnderTest leader =
        RoleUnderTest.recovered(
                new RoleUnderTest(RoleUnderTest.settings(2, 1 << 20), 0, "a", "b", "c"),
                1,
                terms(1, 1, 1, 1, 1, 1))
            .win()
            .persistAll();
    // Follower b rejects the probe at index 6. Its log matches up to 3, and conflicts from 4 to 9.
    AppendEntries probe = leader.lastTo(B, AppendEntries.class);
    leader.from(
        B,
        appendRefused(2)
            .sentNanos(probe.sentNanos())
            .previousIndex(probe.slice().previous().index())
            .index(1)
            .conflictTerm(1));
    probe = leader.lastTo(B, AppendEntries.class);
    assertThat(probe.slice().lastIndex()).isEqualTo(3);
    leader.from(B, appendAccepted(2).sentNanos(probe.sentNanos()).previousIndex(1).index(3));
    // the appends of 4 to 7 are lost
    leader.elapse(100);
    leader.fire(Timeout.HEARTBEAT);
    leader.forgetSent();
    leader.from(B, heartbeatReply(2, leader.ports.now, 3, 3));

    assertThat(leader.lastTo(B, AppendEntries.class).slice().previous().index()).isEqualTo(3);
  }

  @Test
  void followers_at_the_same_index_share_one_slice() {
    RoleUnderTest leader = caughtUp();
    OutcomeTest.propose(leader, 5);
    EntrySlice first = leader.lastTo(B, AppendEntries.class).slice();
    assertThat(leader.lastTo(C, AppendEntries.class).slice()).isSameAs(first);
    OutcomeTest.propose(leader, 6);
    assertThat(leader.lastTo(B, AppendEntries.class).slice().entries())
        .containsExactly(leader.state().log().entry(first.lastIndex() + 1));
  }

  @Test
  void a_follower_that_has_forgotten_its_match_index_is_probed_again() {
    RoleUnderTest leader = caughtUp();
    leader.elapse(100);
    leader.fire(Timeout.HEARTBEAT);
    leader.forgetSent();
    leader.from(B, heartbeatReply(2, leader.ports.now, 0, 0));

    AppendEntries probe = leader.lastTo(B, AppendEntries.class);
    assertThat(probe.slice().previous().index()).isEqualTo(leader.state().log().lastIndex());
    assertThat(probe.commitIndex()).isEqualTo(leader.state().commitIndex());
  }

  @Test
  void a_leader_commits_the_entries_that_are_already_included_in_the_state_machines_store() {
    RoleUnderTest leader = RoleUnderTest.leader(2, terms(1, 1, 1));
    long held = leader.state().log().hashAt(2);
    leader.deliver(applied(0).heldIndex(2).heldHash(held + 1).build());
    assertThat(leader.state().commitIndex()).isZero(); // the store belongs to a different log

    leader.deliver(applied(0).heldIndex(2).heldHash(held).build());
    assertThat(leader.state().commitIndex()).isEqualTo(2);
  }

  @Test
  void a_stale_rejection_is_not_taken_for_a_loss_of_data() {
    Progress follower = new Progress(new Member(B, 1, ""), 11, 0);
    follower.matched(10, 1);
    follower.sent(10, 1); // a probe at the match index
    follower.accepted();
    follower.sent(12, 2);
    follower.sent(14, 3); // overtakes the previous append, and is rejected
    follower.matched(12, 4);
    follower.probeAt(13); // the probe waits for a disk read
    assertThat(follower.contradicts(12, 3)).isFalse();

    follower.sent(14, 5);
    assertThat(follower.contradicts(12, 5)).isTrue();
  }

  @Test
  void a_reply_to_an_older_heartbeat_does_not_cause_a_resend() {
    RoleUnderTest leader = caughtUp();
    leader.beat(1);
    long beforeAppend = leader.ports.now;
    leader.elapse(1);
    leader.from(B, new io.pekkoraft.message.PeerMessage.ForwardProposal(2, 1, bytes(1)));
    leader.beat(1);
    leader.forgetSent();

    leader.from(B, heartbeatReply(2, beforeAppend, 2, 2));
    assertThat(leader.sentTo(B, AppendEntries.class)).isEmpty();

    leader.from(B, heartbeatReply(2, leader.ports.now, 2, 2));
    assertThat(leader.lastTo(B, AppendEntries.class).slice().lastIndex()).isEqualTo(3);
  }

  @Test
  void a_follower_that_has_lost_acknowledged_entries_is_not_probed_in_a_busy_loop() {
    RoleUnderTest leader = caughtUp();
    leader.restart(B, 999); // comes back with an older copy of its disk
    long last = leader.state().log().lastIndex();
    leader.forgetSent();
    leader.from(B, heartbeatReply(2, leader.ports.now, 0, 0));
    long probed = leader.lastTo(B, AppendEntries.class).sentNanos();
    for (int i = 0; i < 10; i++) {
      leader.from(
          B, appendRefused(2).sentNanos(probed).previousIndex(last).index(1).conflictTerm(1));
    }

    assertThat(leader.sentTo(B, AppendEntries.class)).hasSizeLessThan(3);
    assertThat(leader.ports.alarms).isNotEmpty();

    leader.elapse(100);
    leader.fire(Timeout.HEARTBEAT);
    leader.forgetSent();
    leader.from(B, heartbeatReply(2, leader.ports.now, 0, 0));
    assertThat(leader.sentTo(B, AppendEntries.class)).hasSize(1);
  }

  @Test
  void appends_get_distinct_timestamps_even_if_the_clock_does_not_advance() {
    RoleUnderTest leader = caughtUp();
    long before = leader.lastTo(B, AppendEntries.class).sentNanos();
    leader.restart(B, 999);
    leader.from(B, heartbeatReply(2, leader.ports.now, 0, 0));

    assertThat(leader.lastTo(B, AppendEntries.class).sentNanos()).isGreaterThan(before);
  }

  @Test
  void a_restart_is_detected_even_from_a_refused_vote_request() {
    RoleUnderTest leader = caughtUp();
    leader.restart(B, 999);
    leader.forgetSent();
    leader.from(B, new VoteRequest(9, leader.state().log().last(), NO_TRANSFER));

    assertThat(leader.lastTo(B, VoteReply.class).verdict()).isEqualTo(VoteVerdict.HOLD_OFF);
    assertThat(leader.sentTo(B, AppendEntries.class)).hasSize(1);
    assertThat(leader.state().term()).isEqualTo(2);
  }

  @Test
  void the_leaders_own_copy_counts_only_when_durable_and_is_not_needed_for_a_majority() {
    RoleUnderTest leader =
        RoleUnderTest.recovered(new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c"), 1)
            .win();
    accept(leader, B);
    assertThat(leader.state().commitIndex()).isZero(); // a's copy is still on its way to the disk
    accept(leader, C);
    assertThat(leader.state().commitIndex()).isEqualTo(1); // b and c are a majority
  }

  @Test
  void a_write_that_completes_after_the_leader_is_deposed_commits_nothing() {
    RoleUnderTest leader =
        RoleUnderTest.recovered(new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c"), 1)
            .win();
    accept(leader, B);
    leader.from(C, heartbeat(9));
    leader.persistAll();

    assertThat(leader.state().commitIndex()).isZero();
  }

  public static HeartbeatReply heartbeatReply(long term, long sentNanos, long match, long known) {
    return Messages.heartbeatReply(term)
        .sentNanos(sentNanos)
        .matchIndex(match)
        .lastIndex(known)
        .holdOffNanos(STICKY_NANOS)
        .build();
  }

  static io.pekkoraft.message.Bytes bytes(int value) {
    return new io.pekkoraft.message.Bytes(new byte[] {(byte) value});
  }

  public static void accept(RoleUnderTest leader, NodeId peer) {
    AppendEntries append = leader.lastTo(peer, AppendEntries.class);
    leader.from(
        peer,
        appendAccepted(append.term())
            .sentNanos(append.sentNanos())
            .previousIndex(append.slice().previous().index())
            .index(append.slice().lastIndex())
            .holdOffNanos(STICKY_NANOS));
  }

  /**
   * Returns a leader in term 2 whose followers have its whole log: one command and the no-op entry.
   */
  public static RoleUnderTest caughtUp() {
    RoleUnderTest leader = RoleUnderTest.leader(1, terms(1));
    accept(leader, B);
    accept(leader, C);
    assertThat(leader.state().commitIndex()).isEqualTo(2);
    assertThat(leader.role().leader()).isEqualTo(A);
    return leader;
  }

  @Test
  void a_restarted_follower_counts_for_a_commit_only_after_it_has_answered_the_stale_disk_check() {
    RoleUnderTest leader = RoleUnderTest.leader(1);
    leader.restart(B, 200);
    leader.from(B, appendAccepted(2).sentNanos(leader.ports.now).index(1));
    assertThat(leader.state().commitIndex()).isZero();
    leader.beat(1);
    assertThat(leader.sentTo(B, OtherLife.class)).hasSize(1);

    leader.from(
        B,
        new Acknowledged(
            2, LogPosition.ZERO, LogPosition.ZERO, /* knownStart= */ 0, /* ownStart= */ 1 << 20));

    leader.from(B, appendAccepted(2).sentNanos(leader.ports.now).index(1));
    assertThat(leader.state().commitIndex()).isEqualTo(1);
    assertThat(leader.state().hardState().startOf(B, 1)).isEqualTo(1 << 20);
  }
}
