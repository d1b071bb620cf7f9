package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Large segments are allocated and freed gradually, so that they do not delay the log's flushes.
 */
@Tag("slow")
class NextSegmentTest {
  private static final int SLICE = SegmentFiles.SLICE;
  private static final int SIZE = 4 * SLICE;
  private static final int EVENT = SLICE / 8;
  private static final String NEXT = SegmentFormat.fileName(2);
  private static final String PARTIAL = NEXT + SegmentFormat.TEMPORARY_SUFFIX;
  private static final WalSettings SETTINGS =
      new WalSettings(Path.of("/memory"), "", SIZE, SLICE, Duration.ofMillis(100), 0.25, 4);

  private LogFixture log = new LogFixture(new MemoryStorage(), SETTINGS);
  private int events;

  private void write(int bytes) {
    assertThat(events).as("writes before the expected file appeared").isLessThan(300);
    assertThat(log.write("a", ++events, "t".repeat(bytes)).succeeded()).isTrue();
  }

  private void writeUntilThereIs(String file) {
    while (!log.storage.list().contains(file)) {
      write(EVENT);
    }
  }

  private void reopen() {
    log = new LogFixture(MemoryStorage.of(log.storage.durable()), SETTINGS);
    assertThat(log.replay("a")).hasSize(events);
  }

  @Test
  void the_next_segment_is_preallocated_while_the_third_quarter_of_the_current_one_is_written() {
    writeUntilThereIs(PARTIAL);
    assertThat(events * EVENT).isEqualTo(SIZE / 2);
    List<Integer> slices = new ArrayList<>();
    while (!log.storage.list().contains(NEXT)) {
      log.fireTimers(); // timers must not advance the preallocation; only writes do
      slices.add(RecycledLog.bytes(log.storage.content(), PARTIAL).length / SLICE);
      write(EVENT);
    }
    assertThat(slices).containsExactly(1, 1, 2, 2, 3, 3);
    assertThat(RecycledLog.bytes(log.storage.durable(), NEXT)).hasSize(SIZE);

    writeUntilThereIs(SegmentFormat.fileName(3) + SegmentFormat.TEMPORARY_SUFFIX);
    reopen();
  }

  @Test
  void a_write_that_needs_the_next_segment_completes_its_preallocation() {
    writeUntilThereIs(PARTIAL);
    while (events * EVENT < SIZE * 5 / 8) {
      write(EVENT);
    }
    write(SIZE * 3 / 8);
    assertThat(RecycledLog.bytes(log.storage.durable(), NEXT)).hasSize(SIZE);
    reopen();
  }

  @Test
  void a_write_that_needs_a_larger_segment_deletes_the_partly_allocated_one() {
    writeUntilThereIs(PARTIAL);
    log.storage.limitSpace(0);
    assertThat(log.write("a", events + 1, "t".repeat(SIZE)).failure())
        .isInstanceOf(WalFullException.class);
    assertThat(log.storage.list()).doesNotContain(PARTIAL);

    log.storage.limitSpace(Long.MAX_VALUE);
    log.fireTimers();
    write(SIZE);
    reopen();
  }

  @Test
  void a_partly_allocated_segment_is_deleted_when_the_disk_has_no_room_to_complete_it() {
    writeUntilThereIs(PARTIAL);
    log.storage.limitSpace(SETTINGS.freeSpaceReserve() + 2 * SLICE);
    write(2 * EVENT);
    assertThat(log.storage.list()).doesNotContain(PARTIAL, NEXT);

    log.storage.limitSpace(Long.MAX_VALUE);
    log.fireTimers();
    assertThat(RecycledLog.bytes(log.storage.durable(), NEXT)).hasSize(SIZE);
  }

  @Test
  void a_restart_tolerates_a_partially_allocated_segment() {
    writeUntilThereIs(PARTIAL);
    reopen();
    writeUntilThereIs(SegmentFormat.fileName(3));
    reopen();
  }

  @Test
  void dropped_segments_that_are_not_kept_for_reuse_are_freed_gradually() {
    while (!log.storage.list().contains(SegmentFormat.fileName(5))) {
      write(SLICE);
    }
    assertThat(log.deleteTo("a", events).succeeded()).isTrue();
    assertThat(log.storage.freedGradually()).containsExactly(SegmentFormat.fileName(3));
  }

  @Test
  void preparing_the_next_segment_does_not_wait_for_all_pending_deletions() {
    log = new LogFixture();
    while (!log.storage.list().contains(SegmentFormat.fileName(8))) {
      write(1000);
    }
    log.store.deleteTo("a", events, new LogFixture.Result());
    LogFixture.Result last;
    do {
      last = log.submit("a", ++events, "t".repeat(1000));
      log.runWriterOnly();
    } while (last.isDone());

    log.run();
    assertThat(last.succeeded()).isTrue();
    assertThat(log.storage.calls())
        .containsSubsequence(
            "rename " + SegmentFormat.fileName(9), "delete " + SegmentFormat.fileName(6));
  }
}
