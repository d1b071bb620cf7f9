package io.pekkoraft.largestate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills a one-member journal, and then adds two members. Each member has 512 MiB of heap. {@code
 * -Draft.journal.ids=10000000} produces 10 GB of data, and the test needs four times that much disk
 * space. The test fails if a request fails or a process runs out of heap.
 */
@Tag("extended")
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "raft.journal.ids", matches = "\\d+")
@Tag("journal")
class LargeJournalIT {
  private static final long IDS = Long.getLong("raft.journal.ids", 0);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void a_journal_larger_than_the_heap_restarts_replicates_and_serves_reads() throws Exception {
    LargeJournal journal = new LargeJournal(IDS);
    try (var a = new LargeJournalProcess(directory, "a", null);
        var b = new LargeJournalProcess(directory, "b", a);
        var c = new LargeJournalProcess(directory, "c", a)) {
      LargeJournal.found(a);
      LargeJournal.fill(a, IDS);
      assertThat(a.diskBytes()).isGreaterThan(IDS * JournalLoad.EVENT_BYTES);
      a.kill();
      journal.startAndWrite(a);
      a.ask("recoveries " + IDS + " " + journal.newIds());

      for (LargeJournalProcess newcomer : List.of(b, c)) {
        long peak = LargeJournal.join(newcomer, a);
        assertThat(newcomer.snapshotFetches()).isPositive();
        assertThat(peak).as("bytes on a new member").isLessThan(a.diskBytes() * 12 / 10);
      }

      long fetches = c.snapshotFetches();
      journal.leaveForAMinute(c, a);
      LargeJournal.comeBack(c, a);
      assertThat(c.snapshotFetches()).as("fetched snapshots").isEqualTo(fetches);
      c.ask("recoveries " + IDS + " 0");
      c.ask("live " + journal.newIds());
    }
  }
}
