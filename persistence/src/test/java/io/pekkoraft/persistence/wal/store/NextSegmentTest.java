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

/** Files of several slices come and go without a burst that the log's flushes would wait for. */
@Tag("slow")
class NextSegmentTest {
  private static final int SLICE = SegmentFiles.SLICE;
  private static final int SIZE = 4 * SLICE;
  private static final int EVENT = SLICE / 8;
  private static final String NEXT = SegmentFormat.fileName(2);
  private static final String BEGUN = NEXT + SegmentFormat.TEMPORARY_SUFFIX;
  private static final WalSettings SETTINGS =
      new WalSettings(Path.of("/memory"), "", SIZE, SLICE, Duration.ofMillis(100), 0.25, 4);

  private LogFixture log = new LogFixture(new MemoryStorage(), SETTINGS);
  private int events;

  private void write(int bytes) {
    assertThat(events).as("writes, without the file that is awaited").isLessThan(300);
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
  void a_new_file_is_filled_while_the_third_quarter_of_the_current_one_is_used() {
    writeUntilThereIs(BEGUN);
    assertThat(events * EVENT).isEqualTo(SIZE / 2);
    List<Integer> slices = new ArrayList<>();
    while (!log.storage.list().contains(NEXT)) {
      log.fireTimers(); // time alone adds nothing
      slices.add(RecycledLog.bytes(log.storage.content(), BEGUN).length / SLICE);
      write(EVENT);
    }
    assertThat(slices).containsExactly(1, 1, 2, 2, 3, 3);
    assertThat(RecycledLog.bytes(log.storage.durable(), NEXT)).hasSize(SIZE);

    writeUntilThereIs(SegmentFormat.fileName(3) + SegmentFormat.TEMPORARY_SUFFIX);
    reopen();
  }

  @Test
  void a_write_that_needs_a_begun_file_has_it_finished() {
    writeUntilThereIs(BEGUN);
    while (events * EVENT < SIZE * 5 / 8) {
      write(EVENT);
    }
    write(SIZE * 3 / 8);
    assertThat(RecycledLog.bytes(log.storage.durable(), NEXT)).hasSize(SIZE);
    reopen();
  }

  @Test
  void a_write_that_needs_a_larger_file_gets_the_room_of_the_begun_one() {
    writeUntilThereIs(BEGUN);
    log.storage.limitSpace(0);
    assertThat(log.write("a", events + 1, "t".repeat(SIZE)).failure())
        .isInstanceOf(WalFullException.class);
    assertThat(log.storage.list()).doesNotContain(BEGUN);

    log.storage.limitSpace(Long.MAX_VALUE);
    log.fireTimers();
    write(SIZE);
    reopen();
  }

  @Test
  void a_disk_that_gets_too_full_for_the_rest_keeps_no_part_of_the_file() {
    writeUntilThereIs(BEGUN);
    log.storage.limitSpace(SETTINGS.freeSpaceReserve() + 2 * SLICE);
    write(2 * EVENT);
    assertThat(log.storage.list()).doesNotContain(BEGUN, NEXT);

    log.storage.limitSpace(Long.MAX_VALUE);
    log.fireTimers();
    assertThat(RecycledLog.bytes(log.storage.durable(), NEXT)).hasSize(SIZE);
  }

  @Test
  void a_start_does_without_a_begun_file() {
    writeUntilThereIs(BEGUN);
    reopen();
    writeUntilThereIs(SegmentFormat.fileName(3));
    reopen();
  }

  @Test
  void files_beyond_the_spares_are_freed_gradually() {
    while (!log.storage.list().contains(SegmentFormat.fileName(5))) {
      write(SLICE);
    }
    assertThat(log.deleteTo("a", events).succeeded()).isTrue();
    assertThat(log.storage.freedGradually()).containsExactly(SegmentFormat.fileName(3));
  }

  @Test
  void the_next_segment_does_not_wait_for_all_files_that_are_to_be_freed() {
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
