package io.pekkoraft.role.replication;

import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.appendRefused;
import static io.pekkoraft.role.Messages.heartbeat;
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
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.role.OutcomeTest;
import io.pekkoraft.role.RoleUnderTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the message InstallSnapshot (Raft 7), and the snapshots that a member takes. A leader sends
 * that message only to a witness, but a leader of 0.6.0 may also send it with parts of a state.
 */
class SnapshotTransferTest {
  private static final LogEntry[] LOG = terms(1, 1, 1, 2);

  private static SnapshotDescriptor snapshot(LogEntry[] log, int index) {
    return new SnapshotDescriptor(
        log[index - 1].position(),
        log[index - 1].hash(),
        RoleUnderTest.configuration("a", "b", "c"),
        "snapshot-" + index,
        10,
        "hash-" + index);
  }

  /**
   * Returns a leader in term 3 whose log starts after entry 4. The log of the witness b ends at
   * entry 1.
   */
  private static RoleUnderTest sendingToWitness() {
    Configuration members =
        RoleUnderTest.configuration("a", "c").withVoter(new Member(B, 1, "pekko://b", true));
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(LOG[3].position(), LOG[3].hash(), members, "file", 10, "hash");
    RoleUnderTest leader = new RoleUnderTest(RoleUnderTest.SETTINGS, 0, members);
    leader.recover(List.of(new LogBatch(new HardState(2, null), snapshot, 0, List.of())));
    leader.win().persistAll();
    AppendEntries probe = leader.lastTo(B, AppendEntries.class);
    leader.from(
        B, appendRefused(3).sentNanos(probe.sentNanos()).previousIndex(4).index(1).conflictTerm(1));
    return leader;
  }

  @Test
  void a_witness_gets_one_message_without_the_state_and_then_the_log() {
    RoleUnderTest leader = sendingToWitness();
    assertThat(leader.sentTo(B, InstallSnapshot.class)).hasSize(1);
    InstallSnapshot install = leader.lastTo(B, InstallSnapshot.class);
    assertThat(install.snapshot().position()).isEqualTo(LOG[3].position());
    assertThat(install.snapshot().hasState()).isFalse();
    assertThat(leader.ports.partsRead).isEmpty();

    leader.forgetSent();
    leader.from(
        B, installSnapshotReply(3).sentNanos(install.sentNanos()).snapshotIndex(4).done(true));

    assertThat(leader.lastTo(B, AppendEntries.class).slice().previous().index()).isEqualTo(4);
  }

  @Test
  void a_lost_snapshot_is_sent_to_the_witness_again_after_an_election_timeout() {
    RoleUnderTest leader = sendingToWitness();
    for (int i = 0; i < 9; i++) {
      leader.elapse(100);
      keepQuorum(leader);
    }
    assertThat(leader.sentTo(B, InstallSnapshot.class)).hasSize(1);

    for (int i = 0; i < 2; i++) {
      leader.elapse(100);
      keepQuorum(leader);
    }
    assertThat(leader.sentTo(B, InstallSnapshot.class)).hasSize(2);
  }

  private static void keepQuorum(RoleUnderTest leader) {
    leader.fire(Timeout.HEARTBEAT);
    leader.from(C, ReplicationTest.heartbeatReply(leader.state().term(), leader.ports.now, 0, 0));
  }

  // --- the follower's side

  @Test
  void a_part_from_an_earlier_leader_is_not_acknowledged_to_the_new_one() {
    RoleUnderTest node =
        RoleUnderTest.follower(2, slice(LOG, 0, 1).entries().toArray(LogEntry[]::new));
    node.from(
        B, installSnapshot(2, snapshot(LOG, 4), new Bytes(new byte[4])).sentNanos(987_654_321));
    node.from(C, heartbeat(3).sentNanos(-5));
    node.deliver(
        new NodeCommand.SnapshotPartStored(
            snapshot(LOG, 4), /* nextOffset= */ 4, /* complete= */ false));

    assertThat(node.sentTo(C, InstallSnapshotReply.class)).isEmpty();
  }

  @Test
  void a_fully_received_snapshot_is_installed_even_if_the_leader_has_changed() {
    RoleUnderTest node =
        RoleUnderTest.follower(2, slice(LOG, 0, 1).entries().toArray(LogEntry[]::new));
    node.from(B, installSnapshot(2, snapshot(LOG, 4), new Bytes(new byte[10])).sentNanos(1));
    node.from(C, heartbeat(3).sentNanos(1));
    node.deliver(
        new NodeCommand.SnapshotPartStored(
            snapshot(LOG, 4), /* nextOffset= */ 10, /* complete= */ true));

    assertThat(node.state().log().base()).isEqualTo(LOG[3].position());
    assertThat(node.ports.restored).containsExactly(snapshot(LOG, 4));
  }

  @Test
  void an_installed_snapshot_is_acknowledged_only_once_it_is_durable() {
    RoleUnderTest node =
        RoleUnderTest.follower(2, slice(LOG, 0, 1).entries().toArray(LogEntry[]::new));
    node.from(B, installSnapshot(2, snapshot(LOG, 4), new Bytes(new byte[10])).sentNanos(1));
    node.deliver(
        new NodeCommand.SnapshotPartStored(
            snapshot(LOG, 4), /* nextOffset= */ 10, /* complete= */ true));
    assertThat(node.sentTo(B, InstallSnapshotReply.class)).isEmpty();
    assertThat(node.runtime.durableIndex()).isZero();
    assertThat(node.ports.compacted).isEmpty();

    node.persistAll();
    assertThat(node.lastTo(B, InstallSnapshotReply.class))
        .isEqualTo(
            installSnapshotReply(2)
                .sentNanos(1)
                .snapshotIndex(4)
                .nextOffset(10)
                .done(true)
                .build());
    assertThat(node.runtime.durableIndex()).isEqualTo(4);
    assertThat(node.ports.compacted).isEmpty(); // an older snapshot may still be in use
    node.deliver(new NodeCommand.Applied(4));
    assertThat(node.ports.compacted).containsExactly(snapshot(LOG, 4));
  }

  @Test
  void an_old_snapshot_changes_nothing() {
    RoleUnderTest node = RoleUnderTest.follower(2, LOG);
    node.from(B, installSnapshot(2, snapshot(LOG, 2), new Bytes(new byte[10])).sentNanos(1));

    assertThat(node.log()).containsExactly(LOG);
    assertThat(node.ports.partsStored).isEmpty();
    assertThat(node.lastTo(B, InstallSnapshotReply.class).done()).isTrue();
    assertThat(node.kind()).isEqualTo(RaftStatus.Role.FOLLOWER);
  }

  @Test
  void a_snapshot_replaces_a_conflicting_log_and_the_next_append_is_accepted() {
    LogEntry[] conflicting = terms(1, 1, 1, 1, 1);
    LogEntry[] leaders = terms(1, 1, 1, 2, 3);
    RoleUnderTest node = RoleUnderTest.follower(2, conflicting);
    node.from(B, installSnapshot(3, snapshot(leaders, 4), new Bytes(new byte[10])).sentNanos(1));
    node.deliver(
        new NodeCommand.SnapshotPartStored(
            snapshot(leaders, 4), /* nextOffset= */ 10, /* complete= */ true));
    node.from(B, appendEntries(3, slice(leaders, 4, 5)).commitIndex(4).sentNanos(2));

    assertThat(node.log()).containsExactly(leaders[4]);
    assertThat(node.state().term()).isEqualTo(3);
    assertThat(node.runtime.self()).isEqualTo(A);
  }

  // --- local snapshots

  @Test
  void a_second_snapshot_follows_at_once_if_the_log_is_still_full() {
    RoleUnderTest node =
        RoleUnderTest.recovered(
            new RoleUnderTest(RoleUnderTest.settings(16, 200), 0, "a", "b", "c"), 1);
    LogEntry[] log = terms(1, 1, 1, 1, 1, 1, 1, 1);
    node.from(B, appendEntries(1, slice(log, 0, 3)).commitIndex(3));
    node.deliver(new NodeCommand.Applied(3));
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
    node.from(B, appendEntries(1, slice(log, 3, 8)).commitIndex(8));
    node.deliver(new NodeCommand.Applied(8));
    node.persistAll();
    node.deliver(new NodeCommand.SnapshotTaken(3, "snapshot-3", /* length= */ 10, "hash-3"));

    assertThat(node.ports.snapshotsAskedFor).isEqualTo(2);
  }

  @Test
  void a_failed_snapshot_raises_an_alarm_and_is_retried_after_a_delay() {
    RoleUnderTest node =
        RoleUnderTest.recovered(
            new RoleUnderTest(RoleUnderTest.settings(16, 200), 0, "a", "b", "c"), 1);
    LogEntry[] log = terms(1, 1, 1, 1);
    node.from(B, appendEntries(1, slice(log, 0, 3)).commitIndex(3));
    node.deliver(new NodeCommand.Applied(3));
    node.deliver(new NodeCommand.SnapshotNotTaken(new IOException("no space left")));
    assertThat(node.kind()).isEqualTo(RaftStatus.Role.FOLLOWER);
    assertThat(node.ports.alarms).singleElement().asString().contains("no space left");

    node.from(B, appendEntries(1, slice(log, 3, 4)).commitIndex(4));
    node.deliver(new NodeCommand.Applied(4));
    node.elapse(9_999);
    node.from(B, heartbeat(1).commitIndex(4));
    node.fire(Timeout.ELECTION);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
    node.elapse(1);
    node.fire(Timeout.ELECTION);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(2);
  }

  @Test
  void a_leader_with_a_full_log_retries_a_failed_snapshot_sooner() {
    RoleUnderTest leader = fullLeader();
    leader.deliver(new NodeCommand.SnapshotNotTaken(new IOException("no space left")));
    OutcomeTest.Request refused = OutcomeTest.propose(leader, 1);
    assertThat(refused.outcomes).singleElement().isInstanceOf(Outcome.Overloaded.class);

    for (int beat = 1; beat < 10; beat++) {
      leader.elapse(100);
      keepQuorum(leader);
      assertThat(leader.ports.snapshotsAskedFor).as("after %s heartbeats", beat).isEqualTo(1);
    }
    leader.elapse(100); // an election timeout since the failure
    keepQuorum(leader);
    assertThat(leader.ports.snapshotsAskedFor).isEqualTo(2);

    long last = leader.state().log().lastIndex();
    leader.deliver(new NodeCommand.SnapshotTaken(last, "snapshot", 10, "hash"));
    assertThat(OutcomeTest.propose(leader, 1).outcomes).isEmpty(); // the command is accepted
  }

  /**
   * Returns a leader whose log is above its hard limit. The leader has applied all entries and is
   * writing a snapshot.
   */
  private static RoleUnderTest fullLeader() {
    LogEntry[] log = terms(1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
    RoleUnderTest leader =
        new RoleUnderTest(RoleUnderTest.settings(16, log[0].heapBytes() * 4 - 1), 0, "a", "b", "c");
    RoleUnderTest.recovered(leader, 1, log).win().persistAll();
    ReplicationTest.accept(leader, B);
    leader.deliver(new NodeCommand.Applied(leader.state().log().lastIndex()));
    assertThat(leader.ports.snapshotsAskedFor).isEqualTo(1);
    return leader;
  }
}
