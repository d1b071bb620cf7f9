package io.pekkoraft.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.log.UnloadRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which batches a member's own journal deletes after a snapshot, and what recovery finds
 * afterwards. Each batch of log entries is stored as one event.
 */
@Tag("pekko-internals")
@Tag("slow")
class JournalCompactionTest extends JournalActorFixture {
  @Test
  void compaction_saves_the_snapshot_descriptor_and_keeps_the_entries_after_the_snapshot()
      throws InterruptedException {
    Opened first = founded();
    List<LogBatch> batches = writeTen(first);
    // The events with the sequence numbers 2 to 11 hold the log entries 1 to 10.
    SnapshotDescriptor snapshot = snapshotAt(4);
    first.compact(snapshot);
    // The journal reports the compaction before it deletes the events, so wait for the deletion
    // before reopening the journal.
    awaitEvents(6, 7, 8, 9, 10, 11);

    RecoveredLog recovered = (RecoveredLog) reopen(false).next();
    assertThat(recovered)
        .isEqualTo(new RecoveredLog(FOUNDED, snapshot, batches.subList(4, 10), false));
  }

  @Test
  void compaction_keeps_entries_readable_if_another_member_needs_them()
      throws InterruptedException {
    Opened first = founded();
    List<LogBatch> batches = writeTen(first);
    SnapshotDescriptor snapshot = snapshotAt(8);
    first.journal.compact(snapshot, 4);
    assertThat(first.next()).isEqualTo(snapshot);
    awaitEvents(5, 6, 7, 8, 9, 10, 11);

    first.journal.read(4, 0);
    assertThat(first.next()).isEqualTo(log.subList(3, 5));
    first.journal.read(4, 1000);
    assertThat(first.next()).isEqualTo(log.subList(3, 10));
    first.journal.read(3, 1000);
    assertThat(first.next()).isEqualTo(List.of());

    RecoveredLog recovered = (RecoveredLog) reopen(false).next();
    assertThat(recovered)
        .isEqualTo(new RecoveredLog(FOUNDED, snapshot, batches.subList(8, 10), false));
  }

  @Test
  void the_log_kept_for_an_absent_member_stays_readable_and_bounded_across_restarts()
      throws InterruptedException {
    Opened first = founded();
    var unused = writeTen(first);
    first.journal.compact(snapshotAt(6), 7, new KeptLog(3, 1 << 20, 1 << 20));
    assertThat(first.next()).isEqualTo(snapshotAt(6));
    awaitEvents(4, 5, 6, 7, 8, 9, 10, 11);

    Opened second = reopen(false);
    assertThat(((RecoveredLog) second.next()).batches()).hasSize(4);
    second.journal.read(3, 1000);
    assertThat(second.next()).isEqualTo(log.subList(2, 10));
    second.journal.read(2, 1000);
    assertThat(second.next()).isEqualTo(List.of());

    Opened third = reopen(false);
    assertThat(third.next()).isInstanceOf(RecoveredLog.class);
    third.journal.compact(snapshotAt(8), 9, new KeptLog(0, 700, 1 << 20));
    awaitEvents(6, 7, 8, 9, 10, 11);
  }

  @Test
  void the_hard_state_survives_a_snapshot_of_all_entries() throws InterruptedException {
    Opened first = founded();
    HardState promised = new HardState(1, NodeId.of("b")).holdingOffFor(3_000_000_000L);
    first.write(1, new LogBatch(promised, null, 0, append(5, 1)));
    first.write(2, new LogBatch(promised, null, 0, List.of()));
    first.compact(snapshotAt(5));
    awaitEvents(3);

    RecoveredLog recovered = (RecoveredLog) reopen(false).next();
    assertThat(recovered.batches()).extracting(LogBatch::hardState).containsExactly(promised);
  }

  @Test
  void a_journal_marked_as_needing_readmission_is_still_refused_after_a_compaction()
      throws InterruptedException {
    Opened first = founded();
    HardState lost = new HardState(1, null).inNeedOfReadmission();
    first.write(1, new LogBatch(lost, null, 0, append(5, 1)));
    first.write(2, new LogBatch(lost, null, 0, List.of()));
    first.compact(snapshotAt(5));
    awaitEvents(3);

    assertThat(reopen(false).next())
        .isInstanceOf(JournalRefusedException.class)
        .asString()
        .contains("NEEDS_READMISSION");
  }

  @Test
  void a_batch_that_straddles_the_snapshot_index_is_kept() throws InterruptedException {
    Opened first = founded();
    LogBatch one = new LogBatch(new HardState(1, null), null, 0, append(2, 1));
    LogBatch two = new LogBatch(new HardState(1, null), null, 0, append(5, 1));
    first.write(1, one);
    first.write(2, two);
    SnapshotDescriptor snapshot = snapshotAt(4);
    first.compact(snapshot);

    assertThat(reopen(false).next())
        .isEqualTo(new RecoveredLog(FOUNDED, snapshot, List.of(two), false));
  }

  @Test
  void each_later_snapshot_replaces_the_one_before() throws InterruptedException, IOException {
    Opened first = founded();
    List<LogBatch> batches = writeTen(first);
    first.compact(snapshotAt(3));
    first.compact(snapshotAt(7));
    awaitEvents(9, 10, 11);
    awaitSnapshotFiles(1);

    assertThat(reopen(false).next())
        .isEqualTo(new RecoveredLog(FOUNDED, snapshotAt(7), batches.subList(7, 10), false));
  }

  @Test
  void a_received_snapshot_replaces_the_log_before_it() throws InterruptedException {
    Opened first = founded();
    first.write(1, new LogBatch(new HardState(1, null), null, 0, append(3, 1)));
    SnapshotDescriptor received = descriptor(new LogPosition(4, 50), 4711, "in");
    LogEntry next = LogEntry.following(4711, 51, 4, LogEntry.Kind.COMMAND, new byte[] {1});
    LogBatch started = new LogBatch(new HardState(4, null), received, 0, List.of());
    LogBatch extended = new LogBatch(new HardState(4, null), null, 0, List.of(next));
    first.write(2, started);
    first.write(3, extended);
    first.compact(received);

    assertThat(reopen(false).next())
        .isEqualTo(new RecoveredLog(FOUNDED, received, List.of(extended), false));
  }

  @Test
  void recovery_prefers_a_newer_local_snapshot_to_an_older_received_one()
      throws InterruptedException {
    Opened first = founded();
    SnapshotDescriptor received = descriptor(new LogPosition(4, 80), 4711, "in");
    List<LogEntry> after = new ArrayList<>();
    long hash = received.chainHash();
    for (long index = 81; index <= 120; index++) {
      LogEntry entry =
          LogEntry.following(hash, index, 4, LogEntry.Kind.COMMAND, new byte[] {(byte) index});
      hash = entry.hash();
      after.add(entry);
    }
    LogBatch batch = new LogBatch(new HardState(4, null), received, 0, after);
    LogEntry hundredth = after.get(100 - 81);
    SnapshotDescriptor own = descriptor(hundredth.position(), hundredth.hash(), "own-100");
    first.write(1, new LogBatch(new HardState(1, null), null, 0, append(3, 1)));
    first.write(2, batch);
    first.compact(own);

    RecoveredLog recovered = (RecoveredLog) reopen(false).next();
    assertThat(recovered).isEqualTo(new RecoveredLog(FOUNDED, own, List.of(batch), false));
    assertThat(recovered.newestSnapshot()).isEqualTo(own);
  }

  @Test
  void a_failed_deletion_is_retried_with_the_next_snapshot() throws InterruptedException {
    Opened first = founded();
    List<LogBatch> batches = writeTen(first);
    disk.failDeletes(new IOException("no"));
    first.compact(snapshotAt(4));
    first.write(100, new LogBatch(new HardState(9, null), null, 0, List.of()));
    assertThat(disk.sequenceNrs()).hasSize(12);

    disk.failDeletes(null);
    first.compact(snapshotAt(6));
    awaitEvents(8, 9, 10, 11, 12);
    RecoveredLog recovered = (RecoveredLog) reopen(false).next();
    assertThat(recovered.batches().subList(0, 4)).isEqualTo(batches.subList(6, 10));
  }

  @Test
  void a_failed_descriptor_save_neither_deletes_events_nor_stops_the_journal()
      throws InterruptedException, IOException {
    Opened first = founded();
    List<LogBatch> batches = writeTen(first);
    Path snapshots = directory.resolve("snapshots");
    Files.deleteIfExists(snapshots);
    Files.writeString(snapshots, "in the way");
    first.journal.compact(snapshotAt(4));
    first.write(100, new LogBatch(new HardState(9, null), null, 0, List.of()));
    assertThat(disk.sequenceNrs()).hasSize(12);

    Files.delete(snapshots);
    // Saving the first descriptor may have been delayed until the blocking file was deleted. In
    // that case the save succeeds, so any of the three snapshots can be reported first.
    first.journal.compact(snapshotAt(6));
    first.journal.compact(snapshotAt(7));
    Object told = first.next();
    assertThat(told).isIn(snapshotAt(4), snapshotAt(6), snapshotAt(7));
    RecoveredLog recovered = (RecoveredLog) reopen(false).next();
    assertThat(batches).contains(recovered.batches().get(0));
  }

  @Test
  void recovery_leaves_commands_on_disk_if_they_do_not_fit_into_the_heap() throws Exception {
    Opened opened = founded();
    for (int tens = 0; tens < 7; tens++) {
      writeTen(opened);
    }

    var found =
        (RecoveredLog)
            reopen(new JournalSettings(FOUNDED, false, "", "", new UnloadRule(1))).next();
    List<LogEntry> entries =
        found.batches().stream().flatMap(batch -> batch.entries().stream()).toList();
    assertThat(entries).hasSameSizeAs(log);
    assertThat(entries.get(0).isUnloaded()).isFalse();
    assertThat(entries.subList(10, entries.size())).allMatch(LogEntry::isUnloaded);
  }

  @Test
  void recovery_leaves_the_commands_that_follow_a_large_snapshot_on_disk() throws Exception {
    Opened opened = founded();
    for (int tens = 0; tens < 7; tens++) { // so many events that the replay needs several steps
      writeTen(opened);
    }
    opened.compact(snapshotAt(4));

    var found =
        (RecoveredLog)
            reopen(new JournalSettings(FOUNDED, false, "", "", new UnloadRule(1))).next();
    assertThat(found.batches().stream().flatMap(batch -> batch.entries().stream()))
        .allMatch(LogEntry::isUnloaded)
        .isEqualTo(log.stream().skip(4).map(LogEntry::unloaded).toList());
  }
}
