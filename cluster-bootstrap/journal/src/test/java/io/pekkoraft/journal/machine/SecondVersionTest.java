package io.pekkoraft.journal.machine;

import static io.pekkoraft.journal.machine.MachineUnderTest.A;
import static io.pekkoraft.journal.machine.MachineUnderTest.B;
import static io.pekkoraft.journal.machine.MachineUnderTest.event;
import static io.pekkoraft.journal.machine.MachineUnderTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.JournalOperation.AddPart;
import io.pekkoraft.journal.protocol.JournalOperation.Append;
import io.pekkoraft.journal.protocol.JournalOperation.Close;
import io.pekkoraft.journal.protocol.JournalOperation.DeleteEvents;
import io.pekkoraft.journal.protocol.JournalOperation.DeleteSnapshots;
import io.pekkoraft.journal.protocol.JournalOperation.Open;
import io.pekkoraft.journal.protocol.JournalOperation.PutState;
import io.pekkoraft.journal.protocol.JournalOperation.Report;
import io.pekkoraft.journal.protocol.JournalOperation.SaveSnapshot;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import io.pekkoraft.journal.protocol.MigrationOperation.ImportEvents;
import io.pekkoraft.journal.protocol.MigrationOperation.ImportState;
import io.pekkoraft.journal.protocol.OffsetGap;
import io.pekkoraft.journal.protocol.OffsetGap.Cause;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.OperationResult.Code;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.journal.protocol.ScannedId;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Stamps;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how version 2 of the journal's state machine differs from version 1. In version 2, each
 * voter regularly reports its time of day and whether its disk is low on space. A partition also
 * records each offset gap: a range of query offsets that a restore or an import has made invalid.
 */
class SecondVersionTest {
  private static final String ID = "cart|1";
  private static final long SECOND = 1_000_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long NOW = 1_800_000_000 * SECOND;
  private static final long YEAR = 365 * 24 * 60 * MINUTE;

  private final MachineUnderTest journal = new MachineUnderTest(1);
  private long count;

  @BeforeEach
  void useVersion2() {
    journal.machine.useVersion(2);
    journal.micros = NOW;
  }

  private Code code(long process, JournalOperation operation) {
    return journal.apply(process, operation).code();
  }

  private Append write(String id, long follows, long events) {
    List<EntityEvent> all =
        LongStream.rangeClosed(follows + 1, follows + events).mapToObj(n -> event(n, "t")).toList();
    return new Append(id, ++count, true, follows, all);
  }

  private SaveSnapshot snapshot(long sequenceNr) {
    return new SaveSnapshot(ID, ++count, sequenceNr, 0, 0, new byte[] {'s'});
  }

  private void restart() throws IOException {
    journal.machine.commit(new byte[1]);
    journal.machine.rollback();
  }

  private List<Long> numbersByTag() {
    return journal.all(StampSelection.tag("t")).stream()
        .map(it -> it.event().sequenceNr())
        .toList();
  }

  private PartitionCondition condition() {
    return journal.page(new PageQuery.Condition(), PartitionCondition::read).items().get(0);
  }

  private long clock() {
    return Stamps.micros(journal.page(new PageQuery.LastStamp(), FieldInput::getByte).last());
  }

  private byte[] report(String node, long micros, boolean isLow) {
    return report(node, micros, isLow, 3);
  }

  private byte[] report(String node, long micros, boolean isLow, int voters) {
    Report report = new Report(node, journal.epoch, micros, isLow, voters, voters / 2 + 1);
    return journal.machine.apply(
        journal.timers, new JournalBatch(1, 0, 0, 0, List.of(report)).encode());
  }

  @Test
  void deleting_all_snapshots_of_an_id_removes_its_unfinished_uploads_and_all_version_1_uploads()
      throws IOException {
    byte[] part = {'p'};
    journal.machine.useVersion(1);
    journal.apply(A, new AddPart("old", 1, 0, part));
    journal.apply(A, new DeleteSnapshots(ID, 2, SnapshotCriteria.ALL));
    journal.machine.useVersion(2);
    journal.applyAll(A, new AddPart(ID, 3, 0, part), new AddPart("other", 4, 0, part));
    journal.apply(B, new DeleteSnapshots(ID, 1, SnapshotCriteria.exactly(1)));
    restart();
    assertThat(journal.keyKinds()).contains("pppruuu");

    journal.apply(B, new DeleteSnapshots(ID, 2, SnapshotCriteria.ALL));
    assertThat(journal.keyKinds()).containsOnlyOnce("p").containsOnlyOnce("u");
    assertThat(code(A, new SaveSnapshot("other", 4, 1, 0, 1, part))).isEqualTo(Code.DONE);
    assertThat(journal.apply(A, new SaveSnapshot("old", 1, 1, 0, 1, part)))
        .as("the sender has to restart the upload")
        .isEqualTo(new OperationResult(Code.CONTINUE, 0));
  }

  @Test
  void a_large_deletion_takes_effect_at_once_and_its_keys_are_removed_later() throws IOException {
    journal.apply(A, write(ID, 0, 40));

    assertThat(code(A, new DeleteEvents(ID, true, 30))).isEqualTo(Code.DONE);
    assertThat(code(A, new DeleteEvents(ID, true, 38))).isEqualTo(Code.DONE);
    restart();

    assertThat(journal.keyKinds()).contains("eeeeeeeeee", "x");
    assertThat(journal.numbersOf(ID)).containsExactly(39L, 40L);
    assertThat(numbersByTag()).containsExactly(39L, 40L);
    assertThat(condition().isRemoving()).isTrue();
    int portions = 0;
    while (journal.fireTimer()) {
      portions++;
      assertThat(numbersByTag()).containsExactly(39L, 40L);
    }
    assertThat(portions).isGreaterThan(5);
    assertThat(journal.keyKinds()).isEqualTo("ceehilttyy");
    assertThat(condition().isRemoving()).isFalse();
  }

  @Test
  void a_voter_report_restarts_key_removal_if_its_timer_was_lost() {
    journal.apply(A, write(ID, 0, 40));
    journal.apply(A, new DeleteEvents(ID, true, 40));
    journal.timers.isRunning = false;

    report("a", NOW, false);

    assertThat(journal.fireTimer()).isTrue();
  }

  @Test
  void an_export_omits_deleted_events_whose_keys_are_not_yet_removed() {
    journal.apply(A, write(ID, 0, 40));
    journal.apply(A, new DeleteEvents(ID, true, 40));
    journal.apply(B, new ChangeLock(0, Mode.EXPORT, ""));

    var events = new PageQuery.Scan(PageQuery.Table.EVENTS, "", 0);
    var heads = new PageQuery.Scan(PageQuery.Table.HEADS, "", 0);
    assertThat(journal.page(events, StampedEvent::read).items()).isEmpty();
    assertThat(journal.page(heads, ScannedId::read).items())
        .containsExactly(new ScannedId(ID, 40, true));
  }

  @Test
  void one_command_deletes_all_selected_snapshots() {
    LongStream.rangeClosed(1, 30).forEach(number -> journal.apply(A, snapshot(number)));

    SnapshotCriteria all = SnapshotCriteria.ALL.withMaxSequenceNr(30);
    assertThat(code(A, new DeleteSnapshots(ID, ++count, all))).isEqualTo(Code.DONE);
    assertThat(journal.keyKinds()).doesNotContain("s", "p");
  }

  @Test
  void only_the_latest_instance_of_an_entity_can_change_its_snapshots() throws IOException {
    journal.apply(A, new Open(ID, ++count));
    journal.apply(A, write(ID, 0, 3));
    journal.apply(B, new Open(ID, ++count));
    var ofEarlierInstance = new DeleteSnapshots(ID, ++count, SnapshotCriteria.exactly(3));
    journal.apply(B, new Open(ID, ++count));
    restart();

    assertThat(code(B, ofEarlierInstance)).isEqualTo(Code.FENCED);
    SaveSnapshot overtaken = snapshot(3);
    journal.apply(B, write(ID, 3, 1));
    assertThat(code(B, overtaken)).isEqualTo(Code.DONE);
    assertThat(code(A, new DeleteSnapshots(ID, ++count, SnapshotCriteria.exactly(3))))
        .isEqualTo(Code.FENCED);
    assertThat(code(A, new AddPart(ID, ++count, 0, new byte[1]))).isEqualTo(Code.FENCED);
    assertThat(code(A, snapshot(3))).isEqualTo(Code.FENCED);
    assertThat(journal.snapshotOf(ID, SnapshotCriteria.ALL)).isEqualTo("s");
  }

  @Test
  void snapshots_are_not_fenced_after_a_write_without_fencing() {
    journal.apply(A, new Open(ID, ++count));
    journal.apply(B, new Append(ID, ++count, false, 0, List.of(event(1))));

    assertThat(code(B, snapshot(1))).isEqualTo(Code.DONE);
  }

  @Test
  void snapshots_are_not_fenced_by_an_owner_from_before_an_export() {
    journal.apply(A, new Open(ID, ++count));
    journal.apply(B, new ChangeLock(0, Mode.EXPORT, ""));
    journal.apply(B, new ChangeLock(1, Mode.OPEN, ""));

    assertThat(code(B, snapshot(1))).isEqualTo(Code.DONE);
  }

  @Test
  void one_wrong_clock_among_three_moves_the_partitions_time_by_a_minute_at_most()
      throws IOException {
    report("a", NOW + YEAR, false);
    report("b", NOW, false);
    assertThat(clock()).as("reports alone do not advance the clock").isZero();
    report("c", NOW - SECOND, false);
    restart();
    journal.micros = NOW + YEAR;

    assertThat(journal.apply(A, write(ID, 0, 1)).value()).isEqualTo(NOW + MINUTE + 1);
    assertThat(journal.apply(A, new Close(NOW + 5 * MINUTE)).value()).isEqualTo(NOW + 5 * MINUTE);
  }

  @Test
  void a_clock_that_is_ahead_does_not_move_the_time_while_another_voter_is_down() {
    for (int round = 0; round < 5; round++) {
      report("a", NOW + YEAR, false);
      report("b", NOW, false);
    }
    journal.micros = NOW + YEAR;

    assertThat(journal.apply(A, write(ID, 0, 1)).value()).isEqualTo(NOW + MINUTE + 1);
  }

  @Test
  void a_full_partition_refuses_only_new_data() {
    Append stored = write(ID, 0, 2);
    journal.applyAll(A, stored, snapshot(2), new PutState("note|1", ++count, 1, value("x"), "", 0));
    report("a", NOW, false);
    report("b", NOW, true);
    report("c", NOW, true);

    assertThat(
            journal.applyAll(
                A,
                write(ID, 2, 1),
                snapshot(3),
                new AddPart(ID, ++count, 0, new byte[1]),
                new PutState("note|1", ++count, 2, value("y"), "", 0),
                new PutState("note|2", ++count, 1, value("y"), "", 0)))
        .containsOnly(OperationResult.FULL);
    assertThat(
            journal.applyAll(
                A,
                stored,
                new Open(ID, ++count),
                new DeleteEvents(ID, true, 2),
                new DeleteSnapshots(ID, ++count, SnapshotCriteria.exactly(2)),
                new PutState("note|1", ++count, 2, null, "", 0),
                new PutState("pekko-raft-projection|p|k", ++count, 1, value("o"), "", 0),
                write("/sharding/CartShard/7", 0, 1)))
        .map(OperationResult::code)
        .containsOnly(Code.DONE);
    report("c", NOW, false);
    assertThat(code(A, write(ID, 2, 1))).as("with one low disk").isEqualTo(Code.DONE);
  }

  @Test
  void low_space_on_one_voter_makes_a_partition_full_once_another_stops_reporting() {
    report("c", NOW, false);
    for (int round = 0; round < 4; round++) {
      report("a", NOW, false);
      report("b", NOW, true);
    }
    assertThat(code(A, write(ID, 0, 1))).isEqualTo(Code.DONE);
    report("a", NOW, false);

    assertThat(journal.apply(A, write(ID, 1, 1))).isEqualTo(OperationResult.FULL);
  }

  @Test
  void low_space_on_one_voter_fails_no_write_before_all_voters_have_reported() {
    report("a", NOW, false);
    report("b", NOW, true);

    assertThat(code(A, write(ID, 0, 1))).isEqualTo(Code.DONE);
  }

  @Test
  void low_space_on_one_voter_fails_no_write_while_a_voter_is_added() {
    report("a", NOW, false);
    report("b", NOW, true);
    report("c", NOW, false);
    report("a", NOW, false, 4);

    assertThat(code(A, write(ID, 0, 1))).isEqualTo(Code.DONE);
  }

  @Test
  void a_restored_partition_ignores_the_disk_and_clock_reports_in_its_backup() {
    journal.apply(A, new Open(ID, ++count));
    List.of("a", "b", "c").forEach(node -> report(node, NOW, true));
    journal.epoch = 2;
    journal.micros = NOW + YEAR;

    assertThat(code(A, write(ID, 0, 1))).isEqualTo(Code.DONE);
    assertThat(clock()).isGreaterThan(NOW + YEAR);
  }

  @Test
  void each_restore_leaves_an_offset_gap_that_reaches_two_minutes_ahead() throws IOException {
    journal.apply(A, write(ID, 0, 1));
    assertThat(condition().gaps()).isEmpty();
    journal.epoch = 2;
    journal.apply(A, new Close(0));
    journal.epoch = 3;
    journal.apply(A, new Close(NOW + 9 * MINUTE));
    journal.apply(A, write(ID, 1, 1));
    journal.epoch = 4;
    journal.micros = NOW + 20 * MINUTE;
    journal.apply(A, new Close(0));
    restart();

    assertThat(condition().gaps())
        .containsExactly(
            new OffsetGap(Cause.RESTORE, NOW + 1, NOW + 9 * MINUTE),
            new OffsetGap(Cause.RESTORE, NOW + 9 * MINUTE + 1, NOW + 29 * MINUTE));
    assertThat(condition().lastEpoch()).isEqualTo(4);
  }

  @Test
  void a_clock_that_is_behind_does_not_shorten_an_offset_gap_while_another_voter_is_down() {
    journal.apply(A, write(ID, 0, 1));
    long lost = NOW + 30 * MINUTE;

    journal.epoch = 2;
    journal.micros = NOW + 40 * MINUTE;
    report("a", journal.micros, false);
    report("b", NOW - YEAR, false);
    journal.apply(A, new Close(0));

    assertThat(condition().gaps()).singleElement().matches(gap -> gap.contains(lost));
    assertThat(clock()).isGreaterThan(lost);
  }

  @Test
  void an_import_leaves_an_offset_gap_only_for_the_items_that_get_new_offsets() {
    journal.apply(A, new ChangeLock(0, Mode.IMPORT, ""));
    long kept = Stamps.ofOrdering(7, "note|1");
    journal.apply(A, new ImportState(new EntityState("note|1", kept, 1, value("x"), "", 0)));
    for (long number = 1; number <= 2; number++) {
      journal.apply(A, new ImportEvents(List.of(new StampedEvent(ID, 0, event(number)))));
    }

    assertThat(condition().gaps()).containsExactly(new OffsetGap(Cause.IMPORTED_EVENTS, 0, NOW));
  }

  @Test
  void the_offset_gap_of_an_import_that_began_in_version_1_contains_no_imported_event() {
    journal.machine.useVersion(1);
    journal.apply(A, new ChangeLock(0, Mode.IMPORT, ""));
    journal.apply(A, new ImportEvents(List.of(new StampedEvent(ID, 0, event(1)))));
    journal.machine.useVersion(2);
    journal.apply(A, new ImportEvents(List.of(new StampedEvent(ID, 0, event(2)))));
    journal.apply(A, new ChangeLock(1, Mode.OPEN, ""));

    long first = Stamps.micros(journal.eventsOf(ID, 9).get(0).stamp());
    assertThat(condition().gaps()).noneMatch(gap -> gap.contains(first));
  }

  @Test
  void version_1_rejects_reports_and_records_no_gaps() {
    journal.machine.useVersion(1);
    journal.apply(A, new Open(ID, ++count));
    journal.epoch = 2;

    assertThat(report("a", NOW, true)).isEqualTo(OperationResult.malformed());
    assertThat(journal.apply(A, write(ID, 0, 1))).isEqualTo(OperationResult.DONE);
    assertThat(clock()).isEqualTo(NOW + 1);
    assertThat(journal.page(new PageQuery.Condition(), PartitionCondition::read).items()).isEmpty();
  }
}
