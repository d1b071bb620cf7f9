package io.pekkoraft.role.snapshot;

import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.appendRefused;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.Messages.snapshotWanted;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FetchSnapshot.Source;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.SnapshotPartRead;
import io.pekkoraft.message.NodeCommand.SnapshotPartStored;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.role.RecordingPorts;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.context.SnapshotWay;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests how a follower fetches a snapshot from a peer, the <em>source</em>, on the leader's order
 * (Raft 7). Each part has 4 bytes, and up to 3 parts are in flight.
 */
class SnapshotFetchTest {
  private static final LogEntry[] LOG = terms(1, 1, 1, 2);
  private static final int PART = 4;
  private static final int LENGTH = 40;
  private static final SnapshotDescriptor SNAPSHOT =
      new SnapshotDescriptor(
          LOG[3].position(),
          LOG[3].hash(),
          RoleUnderTest.configuration("a", "b", "c"),
          "snapshot-4",
          LENGTH,
          "hash-4");
  private static final List<Source> B_THEN_C = List.of(new Source(B, 1), new Source(C, 1));

  private final RoleUnderTest node = RoleUnderTest.follower(2, LOG[0]);
  private final List<SnapshotWanted> asked = new ArrayList<>();
  private final List<Long> unanswered = new ArrayList<>();
  private int stored;

  /** Delivers a heartbeat, and the leader's order to fetch the snapshot. */
  private void order(NodeId leader, long term) {
    node.from(leader, heartbeat(term).sentNanos(node.ports.now));
    node.from(leader, new FetchSnapshot(term, SNAPSHOT.position(), B_THEN_C));
  }

  /** Returns the offsets that were requested from the source since the last call. */
  private List<Long> askedOf(NodeId source) {
    List<SnapshotWanted> requests =
        node.sentTo(source, SnapshotWanted.class).stream()
            .filter(wanted -> wanted.maxBytes() > 0)
            .toList();
    node.forgetSent();
    asked.addAll(requests);
    return requests.stream().map(SnapshotWanted::offset).toList();
  }

  private static SnapshotPart part(long term, long offset) {
    int length = (int) Math.min(PART, LENGTH - offset);
    return new SnapshotPart(term, SNAPSHOT, offset, new Bytes(new byte[length]));
  }

  /** Completes all pending writes of parts. */
  private void store() {
    while (stored < node.ports.partsStored.size()) {
      RecordingPorts.Part part = node.ports.partsStored.get(stored++);
      long end = part.offset() + part.maxBytes();
      node.deliver(new SnapshotPartStored(SNAPSHOT, end, end == LENGTH));
    }
  }

  /** Lets B serve the requested parts in order, up to the offset {@code end}. */
  private void fetch(long term, long end) {
    unanswered.addAll(askedOf(B));
    while (!unanswered.isEmpty() && unanswered.get(0) < end) {
      node.from(B, part(term, unanswered.remove(0)));
      store();
      unanswered.addAll(askedOf(B));
    }
  }

  private List<Long> storedOffsets() {
    return node.ports.partsStored.stream().map(RecordingPorts.Part::offset).toList();
  }

  @Test
  void a_snapshot_is_fetched_from_another_follower_and_acknowledged_to_the_leader() {
    order(C, 2);
    fetch(2, LENGTH);
    node.persistAll();

    assertThat(storedOffsets()).containsExactly(0L, 4L, 8L, 12L, 16L, 20L, 24L, 28L, 32L, 36L);
    assertThat(node.ports.restored).containsExactly(SNAPSHOT);
    node.deliver(new NodeCommand.Applied(4));
    order(C, 2);
    assertThat(node.lastTo(C, InstallSnapshotReply.class).done()).isTrue();
  }

  @Test
  void a_joining_node_reports_that_it_is_receiving_a_snapshot() {
    RoleUnderTest newcomer =
        RoleUnderTest.recovered(new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "b", "c"), 2);
    newcomer.from(C, heartbeat(2).sentNanos(newcomer.ports.now));
    assertThat(newcomer.subsystems.noMember()).contains("not a member");
    newcomer.from(C, new FetchSnapshot(2, SNAPSHOT.position(), B_THEN_C));
    assertThat(newcomer.subsystems.noMember()).contains("is receiving a snapshot");
  }

  @Test
  void several_parts_are_requested_at_once() {
    order(C, 2);
    askedOf(B);
    node.from(B, part(2, 0));
    store();
    assertThat(askedOf(B)).containsExactly(4L, 8L);
    assertThat(node.ports.resumedAt).isEmpty();
  }

  @Test
  void a_fetch_skips_files_that_exist_locally_even_while_writes_are_pending() {
    SnapshotDescriptor list =
        new SnapshotDescriptor(
            SNAPSHOT.position(),
            SNAPSHOT.chainHash(),
            SNAPSHOT.configuration(),
            "snapshot-4.list",
            LENGTH,
            "hash-4.list");
    Bytes bytes = new Bytes(new byte[PART]);
    order(C, 2);
    node.from(B, new SnapshotPart(2, list, /* offset= */ 0, bytes));
    node.deliver(new SnapshotPartStored(list, /* nextOffset= */ 4, /* complete= */ false));
    node.from(B, new SnapshotPart(2, list, /* offset= */ 4, bytes));
    node.from(B, new SnapshotPart(2, list, /* offset= */ 8, bytes));
    askedOf(B);

    node.deliver(new SnapshotPartStored(list, /* nextOffset= */ 33, /* complete= */ false));

    assertThat(askedOf(B)).containsExactly(33L, 37L);
  }

  @Test
  void a_fetch_that_finds_parts_already_on_disk_reports_the_offset_at_which_it_resumes() {
    order(C, 2);
    askedOf(B);
    node.from(B, part(2, 0));
    node.deliver(new SnapshotPartStored(SNAPSHOT, /* nextOffset= */ 24, /* complete= */ false));
    assertThat(askedOf(B)).startsWith(24L);
    assertThat(node.ports.resumedAt).containsExactly(24L);
  }

  @Test
  void a_fetch_continues_across_a_change_of_leader_without_repeating_parts() {
    order(C, 2);
    fetch(2, 12);
    node.elapse(900);
    fetch(2, 16);
    node.elapse(900);
    fetch(2, 20);
    node.elapse(900);
    node.fire(Timeout.ELECTION);
    assertThat(node.kind()).isEqualTo(RaftStatus.Role.PRE_CANDIDATE);
    fetch(2, 24);
    order(C, 3);
    fetch(3, LENGTH);

    assertThat(node.ports.restored).containsExactly(SNAPSHOT);
    assertThat(asked.stream().filter(part -> part.snapshot() != null).map(SnapshotWanted::offset))
        .doesNotHaveDuplicates();
  }

  @Test
  void a_snapshot_completed_while_there_is_no_leader_is_reported_to_the_observer_only_once() {
    order(C, 2);
    node.elapse(1800);
    node.fire(Timeout.ELECTION);
    fetch(2, LENGTH);
    assertThat(node.ports.restored).isEmpty();

    for (int i = 0; i < 3; i++) {
      node.from(B, part(2, 0));
      node.deliver(new SnapshotPartStored(SNAPSHOT, LENGTH, true));
    }
    assertThat(node.ports.fetchedFrom).containsExactly(B);
    assertThat(node.ports.moved).containsExactly(SnapshotWay.RECEIVED);
  }

  @Test
  void a_corrupt_part_is_discarded_and_requested_again() {
    order(C, 2);
    askedOf(B);
    node.from(
        B,
        new SnapshotPart(
            2, SNAPSHOT, /* offset= */ 0, new Bytes(new byte[PART]), /* checksum= */ 1));
    assertThat(node.ports.partsStored).isEmpty();
    node.elapse(1000);
    node.from(C, heartbeat(2).sentNanos(node.ports.now));

    assertThat(askedOf(B)).containsExactly(0L);
  }

  @Test
  void a_lost_part_is_requested_again_as_soon_as_a_later_one_arrives() {
    order(C, 2);
    askedOf(B);
    node.from(B, part(2, 0));
    store();
    assertThat(askedOf(B)).containsExactly(4L, 8L);
    node.from(B, part(2, 8));
    assertThat(storedOffsets()).containsExactly(0L);
    assertThat(askedOf(B)).startsWith(4L);
    node.from(B, part(2, 4));
    assertThat(storedOffsets()).containsExactly(0L, 4L, 8L);
  }

  @Test
  void a_silent_source_is_replaced_by_the_next_one() {
    order(C, 2);
    assertThat(askedOf(B)).containsExactly(0L);
    for (int i = 0; i < 5; i++) {
      node.elapse(1000);
      node.from(C, heartbeat(2).sentNanos(node.ports.now));
    }
    assertThat(askedOf(C)).contains(0L);
  }

  /**
   * Simulates a pause of the follower's process. After the pause, the leader's heartbeats arrive
   * before any reply from the source.
   */
  private void pause() {
    node.elapse(10_000);
    for (int i = 0; i < 3; i++) {
      node.from(C, heartbeat(2).sentNanos(node.ports.now));
      node.elapse(100);
    }
  }

  @Test
  void a_pause_of_the_receiver_does_not_change_the_source() {
    order(C, 2);
    pause();
    node.from(B, SnapshotPart.writing(2, SNAPSHOT, 0));
    pause();
    assertThat(askedOf(C)).as("requests to the second source").isEmpty();

    node.from(B, part(2, 0));
    store();
    pause();
    assertThat(askedOf(C)).isEmpty();
  }

  /**
   * Lets {@code source} keep reporting that it is still writing its snapshot. Returns the number of
   * seconds until the follower asks {@code other} instead.
   */
  private int secondsOfWriting(NodeId source, NodeId other) {
    int seconds = 0;
    for (; seconds < 1000 && askedOf(other).isEmpty(); seconds++) {
      node.from(source, SnapshotPart.writing(2, SNAPSHOT, 0));
      node.elapse(1000);
      node.from(C, heartbeat(2).sentNanos(node.ports.now));
    }
    return seconds;
  }

  @Test
  void the_wait_for_a_source_to_write_its_snapshot_doubles_after_each_timeout() {
    order(C, 2);
    assertThat(secondsOfWriting(B, C)).isEqualTo(120);
    assertThat(secondsOfWriting(C, B)).isEqualTo(240);
  }

  @Test
  void the_wait_for_a_source_to_write_its_snapshot_restarts_when_it_reports_progress() {
    order(C, 2);
    for (int second = 1; second < 500; second++) {
      node.from(B, SnapshotPart.writing(2, SNAPSHOT, second));
      node.elapse(1000);
      node.from(C, heartbeat(2).sentNanos(node.ports.now));
    }
    assertThat(secondsOfWriting(B, C)).isEqualTo(120);
  }

  @Test
  void a_source_reports_how_many_bytes_of_its_snapshot_it_has_written() {
    RoleUnderTest sender = withSnapshot();
    sender.deliver(new NodeCommand.Applied(4));
    sender.deliver(new SnapshotPartRead(B, SNAPSHOT, 0, new Bytes(new byte[0]))); // read error
    sender.ports.capturedBytesWritten = 7;
    sender.from(B, snapshotWanted(2).index(5).maxBytes(PART));
    assertThat(sender.lastTo(B, SnapshotPart.class).offset()).isEqualTo(7);
  }

  @Test
  void peers_are_asked_to_keep_the_log_while_the_snapshot_is_being_written() {
    order(C, 2);
    node.from(B, SnapshotPart.writing(2, SNAPSHOT, 0));
    node.from(C, heartbeat(2).sentNanos(node.ports.now));
    assertThat(node.lastTo(C, SnapshotWanted.class))
        .isEqualTo(snapshotWanted(2).index(4).snapshot(SNAPSHOT.withoutState()).build());
  }

  @Test
  void a_source_that_dies_during_the_transfer_is_replaced() {
    order(C, 2);
    fetch(2, 12);
    List<Long> askedOfC = new ArrayList<>();
    for (int i = 0; i < 60 && askedOfC.isEmpty(); i++) {
      node.elapse(100);
      node.from(C, heartbeat(2).sentNanos(node.ports.now));
      askedOfC.addAll(askedOf(C));
    }
    assertThat(askedOfC).containsExactly(0L);
  }

  @Test
  void parts_that_were_stored_before_a_restart_are_not_requested_again() {
    order(C, 2);
    askedOf(B);
    node.from(B, part(2, 0));
    node.deliver(new SnapshotPartStored(SNAPSHOT, /* nextOffset= */ 20, /* complete= */ false));
    assertThat(askedOf(B)).startsWith(20L);
  }

  /**
   * The snapshot may contain entries from a newer term, which have replaced entries of the old
   * leader. That leader must not take the follower's acknowledgement as proof that its own entries
   * are stored.
   */
  @Test
  void a_snapshot_of_a_newer_term_is_not_acknowledged_to_the_leader_of_an_older_one() {
    order(C, 2);
    fetch(3, LENGTH);
    node.persistAll();

    assertThat(node.state().term()).isEqualTo(3);
    assertThat(node.sentTo(C, InstallSnapshotReply.class)).noneMatch(InstallSnapshotReply::done);
  }

  // --- the source and the leader

  private static RoleUnderTest withSnapshot() {
    RoleUnderTest sender = new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c");
    return sender.recover(List.of(new LogBatch(new HardState(2, null), SNAPSHOT, 0, List.of())));
  }

  private static void assertServesPart(RoleUnderTest sender, long offset) {
    long term = sender.state().term();
    sender.from(
        B,
        snapshotWanted(term)
            .index(4)
            .snapshot(offset == 0 ? null : SNAPSHOT)
            .offset(offset)
            .maxBytes(PART));
    sender.deliver(new SnapshotPartRead(B, SNAPSHOT, offset, new Bytes(new byte[PART])));
    SnapshotPart part = sender.lastTo(B, SnapshotPart.class);
    assertThat(part).isEqualTo(part(term, offset));
  }

  @Test
  void a_member_keeps_serving_parts_when_its_role_changes() {
    RoleUnderTest sender = withSnapshot();
    assertServesPart(sender, 0);
    sender.win();
    assertThat(sender.kind()).isEqualTo(RaftStatus.Role.LEADER);
    assertServesPart(sender, 4);
    sender.from(C, heartbeat(7).sentNanos(1));
    assertThat(sender.kind()).isEqualTo(RaftStatus.Role.FOLLOWER);
    assertServesPart(sender, 8);
  }

  @Test
  void a_member_without_a_recent_enough_snapshot_reports_that_it_has_none() {
    RoleUnderTest sender = withSnapshot();
    sender.from(B, snapshotWanted(2).index(5).maxBytes(PART));
    assertThat(sender.lastTo(B, SnapshotPart.class)).isEqualTo(SnapshotPart.none(2));
  }

  @Test
  void an_unreadable_snapshot_is_replaced_by_a_new_one() {
    RoleUnderTest sender = withSnapshot();
    sender.from(
        C, appendEntries(2, RoleUnderTest.slice(terms(1, 1, 1, 2, 2), 4, 5)).commitIndex(5));
    sender.persistAll().deliver(new NodeCommand.Applied(5));
    assertServesPart(sender, 0);
    sender.deliver(new SnapshotPartRead(B, SNAPSHOT, PART, new Bytes(new byte[0])));
    assertThat(sender.ports.snapshotsAskedFor).isEqualTo(1);

    sender.deliver(new NodeCommand.SnapshotTaken(5, "snapshot-5", LENGTH, "hash-5"));
    sender.from(B, snapshotWanted(2).index(4).maxBytes(PART));
    assertThat(sender.ports.partsRead)
        .extracting(part -> part.snapshot().file())
        .containsExactly("snapshot-4", "snapshot-5");
  }

  /**
   * Returns the {@link FetchSnapshot} that the leader sends to B if C's newest snapshot has this
   * index.
   */
  private static FetchSnapshot orderWhenCHas(long snapshotIndex) {
    return leaderWhenCHas(snapshotIndex).lastTo(B, FetchSnapshot.class);
  }

  private static RoleUnderTest leaderWhenCHas(long snapshotIndex) {
    RoleUnderTest leader = withSnapshot();
    leader.win().persistAll();
    long now = leader.ports.now;
    leader.from(C, heartbeatReply(3).sentNanos(now).appliedIndex(5).snapshotIndex(snapshotIndex));
    AppendEntries probe = leader.lastTo(B, AppendEntries.class);
    leader.from(
        B, appendRefused(3).sentNanos(probe.sentNanos()).previousIndex(4).index(1).conflictTerm(1));
    return leader;
  }

  @Test
  void a_leader_asks_the_peers_to_keep_the_log_before_the_fetch_begins() {
    assertThat(leaderWhenCHas(3).sentTo(C, SnapshotWanted.class))
        .containsExactly(snapshotWanted(3).index(4).snapshot(SNAPSHOT).build());
  }

  @Test
  void a_follower_is_the_first_source_if_it_has_the_newest_snapshot() {
    assertThat(orderWhenCHas(5))
        .isEqualTo(
            new FetchSnapshot(
                3,
                new LogPosition(3, 5),
                List.of(new Source(C, 1), new Source(RoleUnderTest.A, 1))));
  }

  @Test
  void the_leader_is_the_first_source_if_no_follower_has_a_recent_snapshot() {
    assertThat(orderWhenCHas(3))
        .isEqualTo(
            new FetchSnapshot(
                3, SNAPSHOT.position(), List.of(new Source(RoleUnderTest.A, 1), new Source(C, 1))));
  }
}
