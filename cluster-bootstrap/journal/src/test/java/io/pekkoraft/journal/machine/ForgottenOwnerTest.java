package io.pekkoraft.journal.machine;

import static io.pekkoraft.journal.machine.MachineUnderTest.A;
import static io.pekkoraft.journal.machine.MachineUnderTest.B;
import static io.pekkoraft.journal.machine.MachineUnderTest.event;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.protocol.JournalOperation.Append;
import io.pekkoraft.journal.protocol.JournalOperation.DeleteEvents;
import io.pekkoraft.journal.protocol.JournalOperation.DeleteSnapshots;
import io.pekkoraft.journal.protocol.JournalOperation.Open;
import io.pekkoraft.journal.protocol.JournalOperation.SaveSnapshot;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the fence where an owner ends in another way than by the next {@code Open}. */
class ForgottenOwnerTest {
  private static final String ID = "cart|1";
  private static final long C = 77;

  private final MachineUnderTest journal = new MachineUnderTest(1);

  @BeforeEach
  void openAtA() {
    journal.machine.useVersion(3);
    journal.apply(A, new Open(ID, 1));
  }

  /** Leaves a snapshot as the only copy of the entity's state. */
  private void successorKeepsOnlyItsSnapshot() {
    journal.applyAll(
        B,
        new Open(ID, 1),
        new Append(ID, 2, true, 0, List.of(event(1))),
        new SaveSnapshot(ID, 3, 1, 0, 0, new byte[] {'s'}),
        new DeleteEvents(ID, true, 1));
    assertThat(journal.snapshotOf(ID, SnapshotCriteria.ALL)).isEqualTo("s");
  }

  private void earlierInstanceCannotDeleteTheSnapshot() {
    journal.apply(A, new DeleteSnapshots(ID, 2, SnapshotCriteria.exactly(1)));
    assertThat(journal.snapshotOf(ID, SnapshotCriteria.ALL)).isEqualTo("s");
  }

  @Test
  void a_late_copy_is_refused_although_the_empty_head_was_removed() {
    for (int i = 1; i <= MachineUnderTest.EMPTY_HEADS; i++) {
      journal.apply(C, new Open("other|" + i, i));
    }
    successorKeepsOnlyItsSnapshot();

    journal.apply(A, new Open(ID, 1));

    earlierInstanceCannotDeleteTheSnapshot();
  }

  @Test
  void a_late_copy_is_refused_although_a_process_without_the_fence_has_cleared_the_owner() {
    journal.apply(C, new DeleteEvents(ID, false, 0));
    successorKeepsOnlyItsSnapshot();

    journal.apply(A, new Open(ID, 1));

    earlierInstanceCannotDeleteTheSnapshot();
  }

  @Test
  void a_deposed_instance_stays_deposed_after_an_export_and_an_unlock() {
    successorKeepsOnlyItsSnapshot();

    assertThat(
            journal.applyAll(
                C, new ChangeLock(0, Mode.EXPORT, "jdbc"), new ChangeLock(1, Mode.OPEN, "")))
        .containsOnly(OperationResult.DONE);
    assertThat(journal.apply(B, new Append(ID, 4, true, 1, List.of(event(2)))).code())
        .isEqualTo(OperationResult.Code.DONE);

    earlierInstanceCannotDeleteTheSnapshot();
  }
}
