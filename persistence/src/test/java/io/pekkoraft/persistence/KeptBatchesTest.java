package io.pekkoraft.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.LogEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which log batches stay on disk after a snapshot so that absent members can catch up, and
 * how those batches are found after a restart.
 */
class KeptBatchesTest {
  private static final long ANY = Long.MAX_VALUE;

  /** The payload size at which a batch, including its overhead, counts as 1,000 bytes. */
  private static final int PAYLOAD = 856;

  private static RetainedBatches batches(int count, int payloadBytes) {
    RetainedBatches batches = new RetainedBatches();
    byte[] payload = new byte[payloadBytes];
    for (int index = 1; index <= count; index++) {
      LogEntry entry = LogEntry.following(0, index, 1, LogEntry.Kind.COMMAND, payload);
      batches.add(index, new LogBatch(new HardState(1, null), null, 0, List.of(entry)));
    }
    return batches;
  }

  @Test
  void the_kept_log_is_bounded_by_the_needed_index_and_by_each_size_limit() {
    RetainedBatches batches = batches(100, PAYLOAD);
    assertThat(batches.lastUnneeded(91, KeptLog.NONE, ANY)).isEqualTo(90);
    assertThat(batches.lastUnneeded(91, new KeptLog(11, ANY, 100_000), ANY)).isEqualTo(10);
    assertThat(batches.lastUnneeded(91, new KeptLog(11, 0, 100_000), ANY)).isEqualTo(90);
    assertThat(batches.lastUnneeded(91, new KeptLog(11, 5_000, 100_000), ANY)).isEqualTo(85);
    assertThat(batches.lastUnneeded(91, new KeptLog(11, ANY, 7_000), ANY)).isEqualTo(83);
    assertThat(batches.lastUnneeded(91, new KeptLog(11, ANY, 100_000), 30_000)).isEqualTo(80);
    assertThat(batches.lastUnneeded(91, new KeptLog(11, ANY, 100_000), -1)).isEqualTo(90);
  }

  @Test
  void the_number_of_kept_batches_is_limited() {
    int count = RetainedBatches.MAX_KEPT_BATCHES + 10;
    assertThat(batches(count, 1).lastUnneeded(count, new KeptLog(0, ANY, 1L << 40), ANY))
        .isEqualTo(9);
  }

  @Test
  void prepending_older_batches_is_equivalent_to_adding_all_in_order() {
    for (long seed = 0; seed < 200; seed++) {
      RandomJournal journal = new RandomJournal(seed);
      RetainedBatches all = new RetainedBatches();
      RetainedBatches older = new RetainedBatches();
      RetainedBatches newer = new RetainedBatches();
      for (int number = 1; number <= 20; number++) {
        LogBatch batch = journal.next();
        all.add(number, batch);
        (number <= 10 ? older : newer).add(number, batch);
      }
      newer.prepend(older);
      for (long index = 1; index < 100; index++) {
        assertThat(newer.holding(index, 50)).as("seed %d", seed).isEqualTo(all.holding(index, 50));
      }
    }
  }
}
