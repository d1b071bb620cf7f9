package io.pekkoraft.journal.machine;

import static io.pekkoraft.journal.machine.MachineUnderTest.A;
import static io.pekkoraft.journal.machine.MachineUnderTest.event;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation.Append;
import io.pekkoraft.journal.protocol.JournalOperation.Report;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import io.pekkoraft.journal.protocol.MigrationOperation.ImportEvents;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Stamps;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Version 2 of the state machine at its beginning, and while the voters change. */
class SecondVersionEdgesTest {
  private static final String ID = "cart|1";
  private static final long NOW = 1_800_000_000_000_000L;

  private final MachineUnderTest journal = new MachineUnderTest(1);

  private void report(String node, boolean isLow, int voters) {
    Report report = new Report(node, journal.epoch, NOW, isLow, voters, voters / 2 + 1);
    journal.machine.apply(1, new JournalBatch(1, 0, 0, 0, List.of(report)).encode());
  }

  private OperationResult.Code write() {
    return journal.apply(A, new Append(ID, 1, true, 0, List.of(event(1)))).code();
  }

  private void importEvent(long number) {
    journal.apply(A, new ImportEvents(List.of(new StampedEvent(ID, 0, event(number)))));
  }

  @Test
  void one_low_disk_refuses_nothing_while_the_first_reports_arrive() {
    journal.machine.useVersion(2);
    report("a", false, 3);
    report("b", true, 3);

    assertThat(write()).isEqualTo(OperationResult.Code.DONE);
  }

  @Test
  void one_low_disk_refuses_nothing_while_a_voter_is_added() {
    journal.machine.useVersion(2);
    report("a", false, 3);
    report("b", true, 3);
    report("c", false, 3);
    report("a", false, 4);

    assertThat(write()).isEqualTo(OperationResult.Code.DONE);
  }

  @Test
  void the_gap_of_an_import_that_began_in_version_1_contains_no_imported_event() {
    journal.micros = NOW;
    journal.apply(A, new ChangeLock(0, Mode.IMPORT, ""));
    importEvent(1);
    journal.machine.useVersion(2);
    importEvent(2);
    journal.apply(A, new ChangeLock(1, Mode.OPEN, ""));

    long first = Stamps.micros(journal.eventsOf(ID, 9).get(0).stamp());
    var condition = journal.page(new PageQuery.Condition(), PartitionCondition::read);
    assertThat(condition.items().get(0).gaps()).noneMatch(gap -> gap.contains(first));
  }
}
