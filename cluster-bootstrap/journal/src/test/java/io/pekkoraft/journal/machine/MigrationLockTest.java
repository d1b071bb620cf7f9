package io.pekkoraft.journal.machine;

import static io.pekkoraft.journal.machine.MachineUnderTest.A;
import static io.pekkoraft.journal.machine.MachineUnderTest.B;
import static io.pekkoraft.journal.machine.MachineUnderTest.event;
import static io.pekkoraft.journal.machine.MachineUnderTest.value;
import static io.pekkoraft.journal.machine.MigrationWrites.LOCKED;
import static io.pekkoraft.journal.protocol.OperationResult.DONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.ScannedId;
import io.pekkoraft.journal.protocol.StampedEvent;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MigrationLockTest {
  private static final List<JournalOperation> USES =
      List.of(
          new JournalOperation.Open("x", 1),
          new JournalOperation.Append("x", 2, false, 0, List.of(event(1))),
          new JournalOperation.SaveSnapshot("x", 3, 1, 1, 0, new byte[1]),
          new JournalOperation.PutState("x", 4, 1, value("v"), "", 1));

  private final MachineUnderTest journal = new MachineUnderTest(2);

  private static JournalOperation lock(long generation, Mode mode) {
    return new MigrationOperation.ChangeLock(generation, mode, "other");
  }

  private static JournalOperation imported(long number) {
    return new MigrationOperation.ImportEvents(List.of(new StampedEvent("x", 0, event(number))));
  }

  @Test
  void an_import_is_refused_if_the_journal_has_been_used() {
    for (JournalOperation use : USES) {
      MachineUnderTest used = new MachineUnderTest(2);
      used.apply(B, use);
      assertThat(used.apply(A, lock(0, Mode.IMPORT)).code())
          .isEqualTo(OperationResult.Code.CONFLICT);
    }
  }

  @Test
  void the_import_lock_survives_a_restart_and_blocks_the_application() throws IOException {
    journal.apply(A, lock(0, Mode.IMPORT));
    journal.machine.commit(new byte[1]);
    MachineUnderTest restarted = new MachineUnderTest(journal.store, 2);
    assertThat(restarted.machine.rollback()).isNotNull();
    USES.forEach(use -> assertThat(restarted.apply(B, use)).isEqualTo(LOCKED));
    assertThatThrownBy(() -> restarted.numbersOf("x"))
        .hasMessageContaining("an import has not finished");
  }

  @Test
  void a_second_import_takes_over_the_lock_and_late_duplicates_change_nothing() {
    assertThat(journal.applyAll(A, lock(0, Mode.IMPORT), lock(0, Mode.IMPORT), imported(3)))
        .containsOnly(DONE);
    assertThat(journal.applyAll(B, lock(1, Mode.IMPORT), imported(3), imported(2)))
        .containsOnly(DONE);
    assertThat(journal.applyAll(A, imported(4), lock(1, Mode.OPEN))).containsOnly(LOCKED);
    assertThat(journal.apply(B, lock(2, Mode.OPEN))).isEqualTo(DONE);
    assertThat(journal.applyAll(B, lock(1, Mode.IMPORT), imported(5))).containsOnly(LOCKED);
    assertThat(journal.numbersOf("x")).containsExactly(2L, 3L);
    assertThat(journal.keyKinds()).isEqualTo("ceehimyy");
  }

  @Test
  void an_export_stops_all_writes_and_sees_entity_metadata_that_is_only_in_the_cache() {
    journal.apply(B, USES.get(1));
    journal.apply(A, lock(0, Mode.EXPORT));
    USES.forEach(use -> assertThat(journal.apply(A, use)).isEqualTo(LOCKED));
    assertThat(
            journal.page(new PageQuery.Scan(PageQuery.Table.HEADS, "", 0), ScannedId::read).items())
        .containsExactly(new ScannedId("x", 1, false));
  }
}
