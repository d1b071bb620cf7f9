package io.pekkoraft.role.snapshot;

import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.snapshotWanted;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.SnapshotPartRead;
import io.pekkoraft.message.NodeCommand.SnapshotTaken;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.context.NodePorts;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests how a member exports its state machine's store as a snapshot for member B. The leader is C.
 * The log budget is smaller than one entry, so the store commits its state to disk after every
 * entry.
 */
class StateExportTest {
  private static final LogEntry[] LOG = RoleUnderTest.terms(1, 1, 1, 1);
  private static final long AN_HOUR = 3_600_000;

  private final RoleUnderTest node =
      RoleUnderTest.recovered(
          new RoleUnderTest(RoleUnderTest.settings(16, 50), 0, "a", "b", "c"), 1);

  /** Applies the next entry, and lets the state machine's store commit it. */
  private void commit(int index) {
    int asked = node.ports.snapshotsAskedFor;
    node.from(
        C,
        appendEntries(1, RoleUnderTest.slice(LOG, index - 1, index))
            .commitIndex(index)
            .sentNanos(node.ports.now));
    node.persistAll();
    node.deliver(new NodeCommand.Applied(index));
    assertThat(node.ports.snapshotsAskedFor).as("a commit at " + index).isEqualTo(asked + 1);
    node.deliver(new SnapshotTaken(index, "", 0, ""));
    assertThat(node.state().snapshotIndex()).isEqualTo(index);
  }

  private void ask() {
    node.forgetSent();
    node.from(B, snapshotWanted(1).index(1).maxBytes(4));
  }

  private void written(long index) {
    node.deliver(new SnapshotTaken(index, "snapshot-" + index, 10, "hash"));
  }

  private long announced() {
    SnapshotDescriptor coming = requireNonNull(node.lastTo(B, SnapshotPart.class).snapshot());
    assertThat(coming.hasState()).isFalse();
    return coming.index();
  }

  @Test
  void an_exported_snapshot_and_the_log_after_it_are_kept_across_later_commits_of_the_store() {
    commit(1);
    ask();
    node.elapse(AN_HOUR);
    commit(2);
    ask();
    assertThat(announced()).isEqualTo(1);
    written(1);
    commit(3);

    assertThat(node.ports.kept).isEqualTo(new NodePorts.Kept(2, Set.of(1L)));
    ask();
    assertThat(node.ports.partsRead)
        .extracting(part -> part.snapshot().file())
        .containsExactly("snapshot-1");
  }

  @Test
  void an_unused_export_is_deleted_and_a_later_request_gets_a_new_one() {
    commit(1);
    ask();
    written(1);
    node.elapse(AN_HOUR);
    commit(2);

    assertThat(node.ports.kept).isEqualTo(new NodePorts.Kept(3, Set.of()));
    ask();
    assertThat(announced()).isEqualTo(2);
  }

  @Test
  void a_file_that_cannot_be_read_is_written_again() {
    commit(1);
    ask();
    written(1);
    ask();
    SnapshotDescriptor damaged = node.ports.partsRead.get(0).snapshot();
    node.deliver(new SnapshotPartRead(B, damaged, 0, new Bytes(new byte[0])));

    ask();
    assertThat(announced()).isEqualTo(1);
  }

  @Test
  void recent_entries_are_kept_after_the_store_commits_in_case_a_peer_has_just_begun_an_export() {
    RoleUnderTest roomy = RoleUnderTest.follower(1);
    roomy.from(C, appendEntries(1, RoleUnderTest.slice(LOG, 0, 4)).commitIndex(4));
    roomy.persistAll().deliver(new NodeCommand.Applied(4));
    roomy.deliver(new SnapshotTaken(4, "", /* length= */ 0, ""));

    assertThat(roomy.ports.kept).isEqualTo(new NodePorts.Kept(1, Set.of()));
  }
}
