package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.wal.WalHandle;
import io.pekkoraft.persistence.wal.format.EventRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the store's queue limit, the validation of its settings, and its behaviour after an error.
 */
class WalLimitsTest {
  private static final String TEXT = "x".repeat(1000);

  private static WalSettings queueing(long maxQueuedBytes) {
    return new WalSettings(
        Path.of("/memory"),
        "",
        LogFixture.SEGMENT_SIZE,
        4 << 10,
        Duration.ofMillis(100),
        0.25,
        4,
        1 << 20,
        maxQueuedBytes,
        0);
  }

  @Test
  void events_beyond_the_queue_limit_are_serialized_only_when_there_is_room() {
    LogFixture log = new LogFixture(new MemoryStorage(), queueing(10_000));
    List<LogFixture.Result> results = new ArrayList<>();
    List<Integer> serialized = new ArrayList<>();
    for (int i = 1; i <= 50; i++) {
      int number = i;
      LogFixture.Result result = new LogFixture.Result();
      results.add(result);
      log.store.whenRoom(() -> {
        serialized.add(number);
        log.store.write(List.of(LogFixture.event("id-" + number, 1, TEXT)), result);
      });
    }
    assertThat(serialized).hasSizeBetween(9, 11);
    log.run();
    assertThat(serialized).hasSize(50).isSorted();
    assertThat(results).allMatch(LogFixture.Result::succeeded);
  }

  @Test
  void writes_that_wait_for_the_queue_fail_when_the_store_fails() {
    LogFixture log = new LogFixture(new MemoryStorage(), queueing(2_000));
    List<LogFixture.Result> results = new ArrayList<>();
    for (int i = 1; i <= 9; i++) {
      String id = "id-" + i;
      LogFixture.Result result = new LogFixture.Result();
      results.add(result);
      log.store.whenRoom(() -> log.store.write(List.of(LogFixture.event(id, 1, TEXT)), result));
    }
    log.storage.failFlushAfter(0);
    log.run();
    assertThat(results).allMatch(result -> result.failure() instanceof WalFailedException);

    LogFixture.Result later = new LogFixture.Result();
    log.store.whenRoom(() -> log.store.write(List.of(LogFixture.event("z", 1, TEXT)), later));
    log.run();
    assertThat(later.failure()).isInstanceOf(WalFailedException.class);
  }

  /**
   * A single write fills the queue here. If a rejected write still counted towards the limit, it
   * would block all later writes.
   */
  @Test
  void rejected_writes_no_longer_count_towards_the_queue_limit() {
    LogFixture log = new LogFixture(new MemoryStorage(), queueing(TEXT.length()));
    log.storage.limitSpace(0);
    // This write fails after waiting for a larger segment. The later rejections are immediate.
    LogFixture.Result last = log.write("large", 1, TEXT.repeat(40));
    assertThat(last.failure()).isInstanceOf(WalFullException.class);
    int refused = 1;
    for (int number = 1; refused < 4; number++) {
      assertThat(number).isLessThan(60);
      last = whenRoom(log, number);
      assertThat(last.isDone()).as("write %s, after %s refused writes", number, refused).isTrue();
      refused += last.succeeded() ? 0 : 1;
    }
    assertThat(last.failure()).isInstanceOf(WalFullException.class);

    log.storage.limitSpace(Long.MAX_VALUE);
    log.fireTimers();
    assertThat(whenRoom(log, 60).succeeded()).isTrue();
  }

  private static LogFixture.Result whenRoom(LogFixture log, int number) {
    LogFixture.Result result = new LogFixture.Result();
    log.store.whenRoom(() -> log.store.write(List.of(LogFixture.event("a", number, TEXT)), result));
    log.run();
    return result;
  }

  @Test
  void the_segment_size_is_limited() {
    assertThat(settings("segment-size", 1L << 30).segmentSize()).isEqualTo(1 << 30);
    for (long tooLarge : new long[] {(1L << 30) + 512, (1L << 31) - 512, 1L << 31, 1L << 40}) {
      assertThatThrownBy(() -> settings("segment-size", tooLarge))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("segment-size is " + tooLarge + " bytes")
          .hasMessageContaining("at most 1073741824");
    }
  }

  @Test
  void the_batch_size_is_limited() {
    assertThat(settings("max-batch-bytes", 1L << 28).maxBatchBytes()).isEqualTo(1 << 28);
    for (long wrong : new long[] {0, (1L << 28) + 1, Integer.MAX_VALUE, 1L << 31, 1L << 40}) {
      assertThatThrownBy(() -> settings("max-batch-bytes", wrong))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("max-batch-bytes is " + wrong + " bytes")
          .hasMessageContaining("at most 268435456");
    }
  }

  /** Pekko's scheduler rejects very long delays. */
  @Test
  void an_idle_mark_delay_or_a_rewrite_rate_that_is_out_of_range_is_rejected() {
    for (Object wrong : List.of("0 s", "24 h", "300 days")) {
      assertThatThrownBy(() -> settings("idle-mark-delay", wrong))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("idle-mark-delay must be positive and less than a day");
    }
    assertThat(settings("idle-mark-delay", "23 h").idleMarkDelay()).isEqualTo(Duration.ofHours(23));
    assertThatThrownBy(() -> settings("rewrite-bytes-per-second", 999))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("rewrite-bytes-per-second must be at least 1000");
  }

  @Test
  void the_total_size_of_one_write_is_limited() {
    LogFixture log = new LogFixture();
    EventRecord large = LogFixture.event("a", 1, "x".repeat(64 << 20));
    List<EventRecord> events = Collections.nCopies(40, large); // total size overflows an int
    assertThatThrownBy(() -> log.store.write(events, new LogFixture.Result()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("bytes is too large for the write-ahead log");
    assertThat(log.write("a", 1, "one").succeeded()).isTrue();
  }

  private static WalSettings settings(String key, Object value) {
    Config all =
        ConfigFactory.parseString(
                "pekko-raft.persistence.journal { directory = /memory, "
                    + key
                    + " = "
                    + value
                    + "}")
            .withFallback(ConfigFactory.load());
    return WalSettings.from(all.getConfig("pekko-raft.persistence.journal"), all);
  }

  @Test
  void only_durable_events_are_readable_after_an_error() throws IOException {
    LogFixture log = new LogFixture();
    log.write("a", 1, "one");
    log.storage.failFlushAfter(0);
    assertThat(log.write("a", 2, "two").failure()).isInstanceOf(WalFailedException.class);

    assertThat(log.replay("a")).containsExactly("1 one");
    LogFixture.Result highest = new LogFixture.Result();
    log.store.afterOutstanding(highest);
    log.run();
    assertThat(highest.failure()).isInstanceOf(WalFailedException.class);

    log.store.close();
    assertThatThrownBy(() -> log.store.replay("a", 1, 9, 9, event -> {}))
        .isInstanceOf(WalClosedException.class);
  }

  @Test
  void a_failed_store_can_be_reopened() {
    MemoryStorage storage = new MemoryStorage();
    List<LogFixture> runs = new ArrayList<>();
    WalHandle handle =
        new WalHandle(
            () -> {
              LogFixture run = new LogFixture(storage);
              runs.add(run);
              return new WalHandle.Opened(run.store, null);
            },
            Runnable::run);
    runs.get(0).write("a", 1, "one");
    assertThat(handle.reopen()).as("a healthy store is not replaced").isSameAs(runs.get(0).store);

    storage.failFlushAfter(0);
    assertThat(runs.get(0).write("a", 2, "two").succeeded()).isFalse();
    assertThat(handle.reopen()).isSameAs(runs.get(1).store);
    assertThat(handle.store()).isSameAs(runs.get(1).store);
    // The second event's flush failed, but the reopened store has found the event in the file and
    // made it durable.
    assertThat(runs.get(1).replay("a")).containsExactly("1 one", "2 two");
    assertThat(runs.get(1).write("a", 3, "three").succeeded()).isTrue();
  }
}
