package io.pekkoraft.role.apply;

import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.appendRefused;
import static io.pekkoraft.role.Messages.applied;
import static io.pekkoraft.role.Messages.snapshotWanted;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.replication.ReplicationTest.accept;
import static io.pekkoraft.role.replication.ReplicationTest.heartbeatReply;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.NodeCommand.Applied;
import io.pekkoraft.message.NodeCommand.LogRead;
import io.pekkoraft.message.NodeCommand.Proposals;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.role.OutcomeTest.Request;
import io.pekkoraft.role.RoleUnderTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a log that <em>unloads</em> commands from the heap and keeps them only on disk, so that
 * large snapshots are taken less often (thesis 5.1.2). The heap has room for 4 commands, and the
 * initial snapshot has the size of 20 commands.
 */
class UnloadedLogTest {
  private static final int COMMAND = 10_000;
  private static final long ROOM = 4 * LogEntry.heapBytes(COMMAND);

  private final LogEntry[] log = new LogEntry[80];
  private final RoleUnderTest node =
      new RoleUnderTest(RoleUnderTest.settings(16, ROOM), 0, "a", "b", "c");

  UnloadedLogTest() {
    for (int i = 0; i < log.length; i++) {
      put(i + 1, LogEntry.Kind.COMMAND, new byte[COMMAND]);
    }
  }

  private void put(int index, LogEntry.Kind kind, byte[] payload) {
    long before = index == 1 ? ChainHash.EMPTY : log[index - 2].hash();
    log[index - 1] = LogEntry.following(before, index, 1, kind, payload);
  }

  private List<LogEntry> entries(int first, int last) {
    return List.of(log).subList(first - 1, last);
  }

  private byte[] skipOf(int index) {
    return new SkippedEntry(index, log[index - 1].hash()).toPayload();
  }

  private void startWith(int last) {
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(
            log[0].position(),
            log[0].hash(),
            RoleUnderTest.configuration("a", "b", "c"),
            "snapshot-1",
            20 * COMMAND,
            "hash");
    List<LogEntry> unloaded = entries(2, last).stream().map(LogEntry::unloaded).toList();
    node.recover(List.of(new LogBatch(new HardState(1, null), snapshot, 0, unloaded)));
    node.deliver(new Applied(1));
  }

  private void commit(int previous, int last) {
    node.from(
        C,
        appendEntries(1, RoleUnderTest.slice(log, previous, last))
            .commitIndex(last)
            .sentNanos(node.ports.now));
  }

  private void apply(int first, int last) {
    for (int index = first; index <= last; index++) {
      commit(index - 1, index);
      node.persistAll().deliver(new Applied(node.state().commitIndex()));
    }
  }

  private void read(int first, int last) {
    assertThat(node.ports.logRead).containsExactly((long) first);
    node.ports.logRead.clear();
    node.deliver(new LogRead(first, entries(first, last)));
  }

  @Test
  void a_snapshot_is_due_when_the_commands_on_disk_reach_half_the_size_of_the_last_snapshot() {
    startWith(1);
    apply(2, 13);
    assertThat(node.ports.snapshotsAskedFor).isZero();
    assertThat(node.state().log().retainedBytes()).isLessThan(ROOM);
    apply(14, 14);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
  }

  @Test
  void a_snapshot_is_postponed_while_another_member_needs_the_entries_of_the_log() {
    startWith(1);
    node.from(B, snapshotWanted(1).index(1).snapshot(node.state().snapshot()));
    apply(2, 33);
    assertThat(node.ports.snapshotsAskedFor).isZero();
    apply(34, 34);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
  }

  @Test
  void during_a_stuck_snapshot_the_log_grows_only_to_its_disk_and_heap_limits() {
    startWith(1);
    apply(2, log.length);
    assertThat(node.state().log().unloadedBytes()).isEqualTo(40 * COMMAND);
    assertThat(node.state().log().retainedBytes()).isBetween(4 * ROOM, 5 * ROOM);
  }

  @Test
  void a_snapshot_is_throttled_until_the_log_uses_half_of_its_disk_limit() {
    startWith(1);
    apply(2, 23);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
    assertThat(node.ports.snapshotsHurry()).isFalse();
    apply(24, 24);
    assertThat(node.ports.snapshotsHurry()).isTrue();
  }

  @Test
  void a_small_snapshot_is_throttled_until_the_log_uses_half_of_its_heap_limit() {
    node.recover(List.of(new LogBatch(new HardState(1, null), null, 0, List.of())));
    apply(1, 8);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
    assertThat(node.ports.snapshotsHurry()).isFalse();
    apply(9, 9);
    assertThat(node.ports.snapshotsHurry()).isTrue();
  }

  /** Lets time pass while one entry stays uncommitted. */
  private void stallCommits() {
    for (int i = 0; i < 3; i++) {
      node.elapse(900);
      node.from(
          C,
          appendEntries(1, RoleUnderTest.slice(log, 1, 2))
              .commitIndex(1)
              .sentNanos(node.ports.now));
      node.persistAll().fire(Timeout.ELECTION);
    }
  }

  @Test
  void a_snapshot_transfer_gets_priority_when_commits_stall() {
    startWith(1);
    stallCommits();
    assertThat(node.ports.snapshotsHurry()).as("without a transfer in this group").isFalse();
    node.from(B, snapshotWanted(1).index(1).snapshot(node.state().snapshot()).maxBytes(4));
    stallCommits();
    assertThat(node.ports.snapshotsHurry()).isTrue();

    node.elapse(2000);
    apply(2, 2);
    for (int i = 0; i < 3; i++) {
      node.elapse(900);
      commit(2, 2);
      node.fire(Timeout.ELECTION);
      assertThat(node.ports.snapshotsHurry()).as("in a group that is idle").isFalse();
    }
    node.elapse(1000);
    node.from(
        C,
        appendEntries(1, RoleUnderTest.slice(log, 2, 3)).commitIndex(2).sentNanos(node.ports.now));
    node.fire(Timeout.ELECTION);
    assertThat(node.ports.snapshotsHurry()).as("for an entry that has only just arrived").isFalse();
  }

  @Test
  void commands_stay_in_the_heap_until_they_are_durable() {
    startWith(1);
    commit(1, 5);
    node.deliver(new Applied(5));
    assertThat(node.state().log().unloadedBytes()).isZero();
    assertThat(node.persistAll().state().log().unloadedBytes()).isEqualTo(2 * COMMAND);
  }

  @Test
  void after_a_restart_commands_are_read_back_no_faster_than_they_are_applied() {
    startWith(7);
    commit(7, 8);
    read(2, 3);
    read(4, 5);
    assertThat(node.ports.applied).isEqualTo(entries(2, 3));
    assertThat(node.ports.logRead).isEmpty();
    node.deliver(new Applied(3));
    read(6, 7);
    node.deliver(new Applied(5));
    assertThat(node.ports.applied).isEqualTo(entries(2, 8));
  }

  @Test
  void a_read_that_fails_or_returns_wrong_entries_is_retried_after_a_delay() {
    startWith(3);
    commit(3, 3);
    for (var wrong : List.of(List.<LogEntry>of(), List.of(RoleUnderTest.terms(1, 1)[1]))) {
      node.ports.logRead.clear();
      node.deliver(new LogRead(2, wrong));
      assertThat(node.ports.logRead).isEmpty();
      node.elapse(1000);
      commit(3, 3);
    }
    read(2, 3);
    assertThat(node.ports.applied).isEqualTo(entries(2, 3));
  }

  @Test
  void a_skipped_command_goes_to_the_state_machine_only_together_with_its_skip_entry() {
    put(6, LogEntry.Kind.SKIP, skipOf(3));
    startWith(6);
    commit(6, 6);
    read(2, 4);
    node.deliver(new Applied(2));
    assertThat(node.ports.applied).isEqualTo(entries(2, 2));
    read(5, 6);
    assertThat(node.ports.applied).isEqualTo(entries(2, 6));
  }

  @Test
  void a_leader_sends_unloaded_entries_from_disk() {
    startWith(5);
    node.win().persistAll();
    long probed = node.lastTo(B, AppendEntries.class).sentNanos();
    node.from(B, appendRefused(2).sentNanos(probed).previousIndex(5).index(1).conflictTerm(1));
    read(2, 5);
    assertThat(node.lastTo(B, AppendEntries.class).slice().entries()).isEqualTo(entries(2, 5));
    assertThat(node.sentTo(B, FetchSnapshot.class)).isEmpty();
  }

  // --- rollback after a skip, with a replay from disk

  @Test
  void reads_wait_until_the_replay_has_caught_up() {
    put(11, LogEntry.Kind.SKIP, skipOf(10));
    startWith(1);
    apply(2, 10);
    commit(10, 11);
    node.deliver(new Proposals(List.of(Request.read(1, ReadConsistency.local()))));
    node.deliver(new Applied(1));
    assertThat(node.ports.queried).isEmpty();
    read(2, 11);
    assertThat(node.ports.queried).hasSize(1);
  }

  @Test
  void a_second_skip_that_needs_a_peers_snapshot_causes_no_second_rollback() {
    put(11, LogEntry.Kind.SKIP, skipOf(10));
    put(12, LogEntry.Kind.SKIP, skipOf(1));
    startWith(1);
    apply(2, 10);
    commit(10, 12);
    node.deliver(new Applied(1));
    read(2, 12);
    assertThat(node.ports.restored)
        .as("one restore at startup, and one for the rollback")
        .hasSize(2);
    assertThat(node.subsystems.applying().awaitsStateAt()).isEqualTo(12);
  }

  private void leadAfterTen() {
    startWith(1);
    apply(2, 10);
    node.greeted();
    node.win().persistAll();
    accept(node, B);
    node.deliver(withAnEffect(11));
    node.from(B, heartbeatReply(2, node.ports.now, 11, 11));
  }

  private static Applied withAnEffect(long index) {
    return applied(index).effectIndex(index).build();
  }

  private Request skip(int index) {
    Request request = new Request(LogEntry.Kind.SKIP, skipOf(index), 0);
    node.deliver(new Proposals(List.of(request)));
    return request;
  }

  @Test
  void a_leader_runs_no_effects_during_the_replay() {
    leadAfterTen();
    skip(10);
    accept(node, B);
    node.persistAll().beat(1);
    node.deliver(withAnEffect(1));
    node.beat(1);
    assertThat(node.ports.carried).isEqualTo(1);
    read(2, 10);
    node.deliver(withAnEffect(12));
    assertThat(node.ports.carried).isEqualTo(2);
  }

  @Test
  void a_skip_is_rejected_if_the_later_commands_do_not_fit_into_the_heap() {
    leadAfterTen();
    assertThat(skip(2).outcomes).singleElement().asString().contains("too old to be undone");
  }
}
