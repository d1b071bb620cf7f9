package io.pekkoraft.role;

import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.NodeCommand.Applied;
import io.pekkoraft.message.NodeCommand.LogRead;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Thesis 5.1.2. The heap has room for 4 commands, and the snapshot of the first entry is as large
 * as 20: so the log keeps commands in the journal alone.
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
        C, new AppendEntries(1, RoleUnderTest.slice(log, previous, last), last, node.ports.now, 0));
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
  void the_next_snapshot_waits_for_half_its_size_of_commands_outside_the_heap() {
    startWith(1);
    apply(2, 13);
    assertThat(node.ports.snapshotsAskedFor).isZero();
    assertThat(node.state().log().retainedBytes()).isLessThan(ROOM);
    apply(14, 14);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
  }

  @Test
  void beside_a_snapshot_that_does_not_end_disk_and_heap_fill_up_to_their_limits() {
    startWith(1);
    apply(2, log.length);
    assertThat(node.state().log().unloadedBytes()).isEqualTo(40 * COMMAND);
    assertThat(node.state().log().retainedBytes()).isBetween(4 * ROOM, 5 * ROOM);
  }

  @Test
  void commands_stay_in_the_heap_until_the_journal_has_them() {
    startWith(1);
    commit(1, 5);
    node.deliver(new Applied(5));
    assertThat(node.state().log().unloadedBytes()).isZero();
    assertThat(node.persistAll().state().log().unloadedBytes()).isEqualTo(2 * COMMAND);
  }

  @Test
  void after_a_start_they_are_read_back_no_faster_than_they_are_applied() {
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
  void a_read_that_fails_or_brings_other_entries_is_repeated_after_a_pause() {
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
  void a_skipped_command_is_not_handed_over_before_the_entry_that_has_it_skipped() {
    put(6, LogEntry.Kind.SKIP, new SkippedEntry(3, log[2].hash()).toPayload());
    startWith(6);
    commit(6, 6);
    read(2, 4);
    node.deliver(new Applied(2));
    assertThat(node.ports.applied).isEqualTo(entries(2, 2));
    read(5, 6);
    assertThat(node.ports.applied).isEqualTo(entries(2, 6));
  }

  @Test
  void a_leader_sends_them_from_its_journal() {
    startWith(5);
    node.win().persistAll();
    long probed = node.lastTo(B, AppendEntries.class).sentNanos();
    node.from(B, new AppendReply(2, probed, false, 5, 1, 1));
    read(2, 5);
    assertThat(node.lastTo(B, AppendEntries.class).slice().entries()).isEqualTo(entries(2, 5));
    assertThat(node.sentTo(B, FetchSnapshot.class)).isEmpty();
  }
}
