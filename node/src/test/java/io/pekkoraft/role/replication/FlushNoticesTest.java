package io.pekkoraft.role.replication;

import static io.pekkoraft.role.Messages.appendAccepted;
import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.header;
import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.SETTINGS;
import static io.pekkoraft.role.RoleUnderTest.configuration;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.LivesHeard;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.state.RaftEvent;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when a follower may commit an entry before its leader does, and how that affects reads.
 * With a {@link FlushNotice}, the leader tells a follower that the entry is on the leader's disk.
 * In a group of three, those two members then form a majority.
 */
class FlushNoticesTest {
  private static final long TERM = 2;

  // --- the leader's conditions

  /** Returns a leader whose no-op entry at index 1 is committed, and whose disk is idle. */
  private static RoleUnderTest leader(GroupPolicy policy) {
    RoleSettings settings = new RoleSettings(SETTINGS, policy, KeyRoom.FIRST_LIMIT_BYTES, false);
    RoleUnderTest leader = new RoleUnderTest(settings, 0, configuration("a", "b", "c"));
    RoleUnderTest.recovered(leader, TERM - 1).win().persistAll();
    for (NodeId peer : List.of(B, C)) {
      long sentNanos = leader.lastTo(peer, AppendEntries.class).sentNanos();
      leader.from(peer, appendAccepted(TERM).sentNanos(sentNanos).index(1));
    }
    return leader;
  }

  private final RoleUnderTest leader = leader(GroupPolicy.PARTITION);

  private static void forward(RoleUnderTest leader, NodeId from) {
    long last = leader.state().log().lastIndex();
    leader.from(from, new ForwardProposal(TERM, last, new Bytes(new byte[1])));
    assertThat(leader.state().log().lastIndex()).isEqualTo(last + 1);
  }

  private static LivesHeard twoProcessesOf(NodeId member) {
    return new LivesHeard(TERM, member, List.of(100L, 101L), true);
  }

  @Test
  void a_notice_is_sent_only_to_the_follower_that_forwarded_the_flushed_write() {
    forward(leader, B);
    forward(leader, C);
    assertThat(leader.sentOf(FlushNotice.class)).isEmpty();
    leader.persistAll();

    assertThat(leader.sentTo(B, FlushNotice.class)).containsExactly(new FlushNotice(TERM, 2));
    assertThat(leader.sentTo(C, FlushNotice.class)).containsExactly(new FlushNotice(TERM, 3));
  }

  @ParameterizedTest
  @EnumSource
  void only_partitions_of_the_journal_send_notices(GroupPolicy policy) {
    RoleUnderTest other = leader(policy);
    forward(other, B);

    assertThat(other.persistAll().sentOf(FlushNotice.class))
        .hasSize(policy.name().endsWith("PARTITION") ? 1 : 0);
  }

  @Test
  void a_follower_of_an_older_release_gets_no_notice() {
    leader.features = Feature.FOLLOWER_COMMIT.removeFrom(Feature.ALL);
    forward(leader, B);

    assertThat(leader.persistAll().sentOf(FlushNotice.class)).isEmpty();
  }

  @Test
  void a_restarted_follower_gets_no_notice_until_it_is_known_that_its_disk_is_not_an_old_copy() {
    leader.restart(B, 101);
    forward(leader, B);

    assertThat(leader.persistAll().sentOf(FlushNotice.class)).isEmpty();
  }

  @Test
  void a_follower_with_a_duplicate_process_gets_no_notice() {
    forward(leader, B);
    leader.from(C, twoProcessesOf(B));

    assertThat(leader.persistAll().sentOf(FlushNotice.class)).isEmpty();
  }

  @Test
  void no_notice_is_sent_while_a_configuration_is_uncommitted() {
    byte[] members = ConfigurationEntry.toPayload(leader.state().configuration());
    long hash = leader.state().log().lastHash();
    leader.runtime.record(
        new RaftEvent.EntriesAppended(
            List.of(LogEntry.following(hash, 2, TERM, LogEntry.Kind.CONFIGURATION, members))));
    forward(leader, B);

    assertThat(leader.persistAll().sentOf(FlushNotice.class)).isEmpty();
  }

  // --- reads

  /**
   * Lets the leader send B a notice for entry 2, so B may have committed that entry. Then C asks
   * for a read index, and answers the leader's heartbeat.
   */
  private void readWhileNoticeIsOpen() {
    forward(leader, B);
    leader.persistAll();
    leader.from(C, new ReadIndexRequest(TERM, /* round= */ 1, /* byLease= */ false));
    answerHeartbeat(C, 1);
  }

  private void answerHeartbeat(NodeId peer, long onDisk) {
    long sentNanos = leader.lastTo(peer, Heartbeat.class).sentNanos();
    leader.from(peer, heartbeatReply(TERM).sentNanos(sentNanos).matchIndex(onDisk).lastIndex(2));
  }

  private List<Long> readIndexes() {
    return leader.sentTo(C, ReadIndexReply.class).stream().map(ReadIndexReply::index).toList();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void a_read_waits_for_a_reply_of_the_notified_follower_but_not_for_its_disk_write(long onDisk) {
    readWhileNoticeIsOpen();
    assertThat(readIndexes()).isEmpty();
    answerHeartbeat(B, onDisk);

    assertThat(readIndexes()).containsExactly(onDisk);
  }

  @Test
  void a_read_needs_no_reply_of_the_notified_follower_once_the_entry_is_committed() {
    readWhileNoticeIsOpen();
    answerHeartbeat(C, 2);

    assertThat(readIndexes()).containsExactly(2L);
  }

  @Test
  void a_reply_to_a_heartbeat_from_before_the_read_does_not_release_the_read() {
    leader.beat(1);
    long earlierNanos = leader.lastTo(B, Heartbeat.class).sentNanos();
    readWhileNoticeIsOpen();
    leader.from(B, heartbeatReply(TERM).sentNanos(earlierNanos).matchIndex(1).lastIndex(1));

    assertThat(readIndexes()).isEmpty();
  }

  @Test
  void a_reply_with_another_boot_id_of_the_notified_follower_does_not_release_the_read() {
    readWhileNoticeIsOpen();
    leader.restart(B, 101);
    answerHeartbeat(B, 1);

    assertThat(readIndexes()).isEmpty();
  }

  @Test
  void a_reply_without_a_match_index_does_not_release_the_read() {
    readWhileNoticeIsOpen();
    answerHeartbeat(B, 0);

    assertThat(readIndexes()).isEmpty();
  }

  @Test
  void a_reply_from_a_follower_that_seems_to_have_restarted_does_not_release_the_read() {
    readWhileNoticeIsOpen();
    leader.restart(B, 99); // a late message of an earlier run looks like a restart
    leader.from(B, new OtherLife(TERM));
    leader.restart(B, 100);
    answerHeartbeat(B, 2);

    assertThat(readIndexes()).isEmpty();
  }

  // --- the follower's conditions

  /** Returns a follower of B that is writing entries with these terms to its disk. */
  private static RoleUnderTest follower(long... terms) {
    RoleUnderTest follower = RoleUnderTest.follower(TERM);
    follower.from(B, appendEntries(TERM, slice(terms(terms), 0, terms.length)));
    return follower;
  }

  @Test
  void a_follower_commits_the_entries_that_are_on_both_disks() {
    RoleUnderTest follower = follower(TERM, TERM);
    follower.from(B, new FlushNotice(TERM, 1));
    assertThat(follower.state().commitIndex()).isZero();
    assertThat(follower.persistAll().state().commitIndex()).isEqualTo(1);
    follower.from(B, new FlushNotice(TERM, 3));

    assertThat(follower.state().commitIndex()).isEqualTo(2);
  }

  /** Raft 5.4.2, figure 8. */
  @Test
  void a_follower_never_commits_entries_from_previous_terms_by_counting_replicas() {
    RoleUnderTest follower = follower(TERM - 1).persistAll();
    follower.from(B, new FlushNotice(TERM, 3));

    assertThat(follower.state().commitIndex()).isZero();
  }

  @Test
  void a_notice_does_not_count_in_a_later_term() {
    RoleUnderTest follower = follower();
    follower.from(B, new FlushNotice(TERM, 1));
    follower.from(C, appendEntries(TERM + 1, slice(terms(TERM + 1), 0, 1)));

    assertThat(follower.persistAll().state().commitIndex()).isZero();
  }

  @Test
  void a_notice_must_name_the_boot_id_of_its_receiver() {
    RoleUnderTest follower = follower(TERM).persistAll();
    Header toAnyProcess = header(B, A).toLife(Header.UNKNOWN_LIFE).build();
    follower.deliver(new Envelope(toAnyProcess, new FlushNotice(TERM, 1)));

    assertThat(follower.state().commitIndex()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void a_notice_does_not_count_once_either_member_has_a_duplicate_process(String member) {
    RoleUnderTest follower = follower(TERM);
    follower.from(B, new FlushNotice(TERM, 1));
    follower.from(C, twoProcessesOf(NodeId.of(member)));

    assertThat(follower.persistAll().state().commitIndex()).isZero();
  }

  @Test
  void a_follower_reminds_a_restarted_leader_of_its_notice_so_that_a_stale_disk_is_detected() {
    RoleUnderTest follower = follower(TERM).persistAll();
    follower.from(B, new FlushNotice(TERM, 1));
    follower.restart(B, 101);
    follower.from(B, new OtherLife(TERM));

    assertThat(follower.lastTo(B, Acknowledged.class).promised())
        .isEqualTo(new LogPosition(TERM, 1));
  }
}
