package io.pekkoraft.role;

import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.SnapshotNotTaken;
import io.pekkoraft.message.NodeCommand.SnapshotTaken;
import io.pekkoraft.message.NodeCommand.Timeout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests snapshots that are taken on request. */
class SnapshotOnDemandTest {
  private final RoleUnderTest node =
      RoleUnderTest.recovered(new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a"), 1, terms(1, 1, 1));

  /** The replies so far: a snapshot's index, or the reason for a refusal. */
  private final List<Object> answers = new ArrayList<>();

  private void ask(boolean withState) {
    node.deliver(
        new NodeCommand.TakeSnapshot(
            withState,
            null,
            0,
            0,
            false,
            0,
            begun -> {},
            snapshot -> answers.add(snapshot.index()),
            answers::add));
  }

  /**
   * Makes the member the leader if necessary, and reports the entry at {@code index} as applied.
   */
  private void apply(long index) {
    if (node.state().commitIndex() == 0) {
      node.win().persistAll();
    }
    node.deliver(new NodeCommand.Applied(index));
  }

  private static SnapshotTaken file(long index) {
    return new SnapshotTaken(index, "snapshot-" + index, 10, "hash-" + index);
  }

  @Test
  void one_snapshot_serves_all_requests_while_nothing_new_is_applied() {
    apply(3);
    ask(false);
    ask(true);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
    assertThat(answers).isEmpty();
    node.deliver(file(3));
    assertThat(answers).containsExactly(3L, 3L);
    assertThat(node.ports.compacted).extracting(SnapshotDescriptor::index).containsExactly(3L);

    ask(true);
    assertThat(answers).containsExactly(3L, 3L, 3L);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
  }

  @Test
  void an_older_snapshot_in_progress_does_not_satisfy_a_new_request() {
    apply(2);
    ask(true);
    apply(3);
    ask(true);
    node.deliver(file(2));
    assertThat(answers).containsExactly(2L);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(2);
    node.deliver(file(3));
    assertThat(answers).containsExactly(2L, 3L);
  }

  @Test
  void a_state_machine_with_its_own_store_writes_a_snapshot_file_only_for_a_backup() {
    apply(4);
    ask(false);
    node.deliver(new SnapshotTaken(4, "", /* length= */ 0, ""));
    assertThat(answers).containsExactly(4L);

    ask(true);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(2);
    assertThat(answers).hasSize(1);
    node.deliver(file(4));
    assertThat(answers).containsExactly(4L, 4L);
  }

  @Test
  void a_request_that_gets_no_snapshot_is_told_the_reason() {
    apply(3);
    ask(true);
    node.deliver(new SnapshotNotTaken(new IOException("no space left")));
    assertThat(answers).containsExactly("no space left");

    ask(true); // this request waits until the failed snapshot is retried
    assertThat(answers).hasSize(1);
    node.elapse(10_000);
    node.fire(Timeout.HEARTBEAT);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(2);
    node.deliver(new NodeCommand.StateMachineFailed(4, new IllegalStateException("a bug")));
    ask(true);
    assertThat(answers).hasSize(3);
    assertThat(answers.get(1)).isEqualTo("the state machine failed after entry 3");
    assertThat(answers.get(2)).asString().contains("nothing more is applied here", "a bug");

    node.deliver(new NodeCommand.StorageFailed(new IOException("the disk is gone")));
    ask(true);
    assertThat(answers.get(3)).asString().contains("the disk is gone");
  }
}
