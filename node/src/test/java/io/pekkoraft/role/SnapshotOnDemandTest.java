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

/** Somebody asks a member for a snapshot of all that it has applied. */
class SnapshotOnDemandTest {
  private final RoleUnderTest node =
      RoleUnderTest.recovered(new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a"), 1, terms(1, 1, 1));

  /** What was answered: a snapshot's index, or why there is none. */
  private final List<Object> answers = new ArrayList<>();

  private void ask(boolean withState) {
    node.deliver(
        new NodeCommand.TakeSnapshot(
            withState, null, 0, snapshot -> answers.add(snapshot.index()), answers::add));
  }

  /** It leads, and has applied this entry. */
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
  void one_snapshot_answers_all_who_asked_and_the_next_if_nothing_was_applied_since() {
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
  void one_that_was_begun_before_is_not_enough() {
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
  void a_database_commits_first_and_writes_a_file_only_for_a_backup() {
    apply(4);
    ask(false);
    node.deliver(new SnapshotTaken(4, "", 0, ""));
    assertThat(answers).containsExactly(4L);

    ask(true);
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(2);
    assertThat(answers).hasSize(1);
    node.deliver(file(4));
    assertThat(answers).containsExactly(4L, 4L);
  }

  @Test
  void who_cannot_have_one_is_told_why() {
    apply(3);
    ask(true);
    node.deliver(new SnapshotNotTaken(new IOException("no space left")));
    assertThat(answers).containsExactly("no space left");

    ask(true); // it is tried again after a while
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
