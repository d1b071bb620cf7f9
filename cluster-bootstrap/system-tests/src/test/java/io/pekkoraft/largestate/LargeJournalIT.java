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
 * Fills a journal with {@code -Draft.journal.ids=10000000} ids, which makes 10 GB, and lets it grow
 * to three members with 512 MiB of heap each. It needs four times that size on disk. A process
 * ends, and so fails the test, if one of its requests fails or its heap is full.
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
  void a_history_larger_than_the_heap_is_restarted_copied_and_read() throws Exception {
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
