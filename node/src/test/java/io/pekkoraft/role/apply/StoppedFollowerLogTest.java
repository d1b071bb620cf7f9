package io.pekkoraft.role.apply;

import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.StateLostException;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.NodeCommand.Applied;
import io.pekkoraft.message.NodeCommand.LogRead;
import io.pekkoraft.message.NodeCommand.StateMachineFailed;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.SnapshotSettings;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the log of a follower whose state machine has failed. The log's heap limit has room for 16
 * entries if their commands are in the heap, or for 216 entries if their commands are only on disk.
 */
class StoppedFollowerLogTest {
  private static final int COMMAND = 1000;
  private static final long ROOM = 4 * LogEntry.heapBytes(COMMAND);

  private final LogEntry[] log = new LogEntry[300];
  private final SnapshotDescriptor commit;
  private RoleUnderTest node;

  StoppedFollowerLogTest() {
    for (int index = 1; index <= log.length; index++) {
      put(index, LogEntry.Kind.COMMAND, new byte[COMMAND]);
    }
    var members = RoleUnderTest.configuration("a", "b", "c");
    commit = new SnapshotDescriptor(log[0].position(), log[0].hash(), members, "", 0, "");
    node = recovered(RoleUnderTest.settings(16, ROOM));
  }

  private RoleUnderTest recovered(NodeSettings settings) {
    RoleUnderTest member = new RoleUnderTest(settings, 0, "a", "b", "c");
    member.recover(List.of(new LogBatch(new HardState(1, null), commit, 0, List.of())));
    return member;
  }

  private void put(int index, LogEntry.Kind kind, byte[] payload) {
    long before = index == 1 ? ChainHash.EMPTY : log[index - 2].hash();
    log[index - 1] = LogEntry.following(before, index, 1, kind, payload);
  }

  /**
   * Sends the entries up to {@code last}, and returns the index of the last entry that the follower
   * has accepted.
   */
  private long offerThrough(int last) {
    for (int index = (int) node.state().log().lastIndex() + 1; index <= last; index++) {
      var slice = RoleUnderTest.slice(log, index - 1, index);
      node.from(C, appendEntries(1, slice).commitIndex(index).sentNanos(node.ports.now));
      node.persistAll();
    }
    return node.state().log().lastIndex();
  }

  private void loseStore() {
    node.deliver(new StateMachineFailed(1, new StateLostException("lost")));
  }

  @Test
  void a_follower_without_its_store_keeps_committed_commands_only_on_disk() {
    loseStore();
    assertThat(offerThrough(150)).isEqualTo(150);
    assertThat(node.state().log().retainedBytes()).isLessThan(4 * ROOM);
  }

  @Test
  void a_follower_that_is_getting_a_snapshot_stays_within_its_heap_limit() {
    loseStore();
    offerThrough(2);
    node.from(C, new FetchSnapshot(1, commit.position(), List.of(new FetchSnapshot.Source(B, 1))));
    node.from(B, SnapshotPart.writing(1, commit, 0));
    assertThat(offerThrough(300)).isGreaterThan(150);
    assertThat(node.state().log().retainedBytes()).isLessThan(5 * ROOM);
  }

  @Test
  void a_follower_that_cannot_restore_a_snapshot_stays_within_its_heap_limit() {
    node.deliver(new StateMachineFailed(1, new IOException("no room for another damaged store")));
    assertThat(offerThrough(300)).isGreaterThan(150);
    assertThat(node.state().log().retainedBytes()).isLessThan(5 * ROOM);
  }

  @Test
  void the_commands_on_disk_are_limited_by_kept_log_bytes() {
    SnapshotSettings keepsFifty =
        new SnapshotSettings(
            /* everyEntries= */ null, /* every= */ null, /* kept= */ 1, 50 * COMMAND);
    node = recovered(RoleUnderTest.settings(16, ROOM).with(keepsFifty));
    node.deliver(new StateMachineFailed(1, new IOException("no room for another damaged store")));
    assertThat(offerThrough(300)).isBetween(50L, 90L);
  }

  /**
   * If no member can offer a snapshot, all members may have failed at the same command. Committing
   * the entry that skips that command may then require this follower's acknowledgement.
   */
  @Test
  void a_follower_without_a_snapshot_source_accepts_all_entries() {
    loseStore();
    offerThrough(2);
    node.from(C, new FetchSnapshot(1, commit.position(), List.of(new FetchSnapshot.Source(B, 1))));
    node.from(B, SnapshotPart.none(1));
    assertThat(offerThrough(300)).isEqualTo(300);
  }

  @Test
  void after_a_skip_the_commands_are_read_back_from_disk() {
    put(40, LogEntry.Kind.SKIP, new SkippedEntry(2, log[1].hash()).toPayload());
    node.deliver(new Applied(1));
    offerThrough(2);
    node.deliver(new StateMachineFailed(2, new IllegalStateException("poisoned")));
    node.ports.applied.clear();
    offerThrough(40);
    assertThat(node.ports.logRead).containsExactly(2L);
    node.deliver(new LogRead(2, List.of(log).subList(1, 40)));
    node.deliver(new Applied(1));
    assertThat(node.ports.applied).isEqualTo(List.of(log).subList(1, 40));
  }
}
