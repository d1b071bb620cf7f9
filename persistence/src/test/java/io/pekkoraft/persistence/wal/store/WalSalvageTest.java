package io.pekkoraft.persistence.wal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * When a damaged log is opened, its intact records are salvaged. The log then rejects the
 * persistence ids that may have lost events, and serves all others.
 */
class WalSalvageTest {
  private static final String SEGMENT = SegmentFormat.fileName(1);

  /**
   * Stands for all ids that the log does not know. Such an id may have had all its events in the
   * damaged part.
   */
  private static final String UNKNOWN_IDS = "";

  private static byte[] segment(Map<String, byte[]> files) {
    return segment(files, SEGMENT);
  }

  private static byte[] segment(Map<String, byte[]> files, String name) {
    return Objects.requireNonNull(files.get(name));
  }

  /** Flips a bit in the first occurrence of the text. */
  private static Map<String, byte[]> damaged(Map<String, byte[]> files, String name, String text) {
    byte[] bytes = Objects.requireNonNull(files.get(name)).clone();
    int at = new String(bytes, ISO_8859_1).indexOf(text);
    assertThat(at).isPositive();
    bytes[at] ^= 4;
    Map<String, byte[]> changed = new HashMap<>(files);
    changed.put(name, bytes);
    return changed;
  }

  private static LogFixture logOfThreeIds() {
    LogFixture log = new LogFixture();
    for (int i = 1; i <= 3; i++) {
      log.write("a", i, "event a" + i);
      log.write("b", i, "event b" + i);
      log.write("c", i, "event c" + i);
    }
    return log;
  }

  @Test
  void an_id_that_lost_an_event_is_rejected_and_all_others_are_served() {
    LogFixture log =
        LogFixture.reopened(damaged(logOfThreeIds().storage.durable(), SEGMENT, "event b2"));
    assertThat(log.store.lost()).containsExactly(UNKNOWN_IDS, "b");
    assertThat(log.replay("a")).hasSize(3);
    assertThat(log.replay("c")).hasSize(3);
    assertThat(log.write("a", 4, "event a4").succeeded()).isTrue();
    assertThatThrownBy(() -> log.replay("b"))
        .isInstanceOf(EventsLostException.class)
        .hasMessageContaining("log [memory] was damaged")
        .hasMessageContaining("[b]");
    assertThat(log.write("b", 4, "event b4").failure()).isInstanceOf(EventsLostException.class);
  }

  /**
   * An id's sequence numbers can have a legitimate gap, for example where an event could not be
   * serialized. The salvage must not assume that the lost record belongs in that gap.
   */
  @Test
  void a_lost_event_is_detected_even_if_another_id_has_a_gap() {
    LogFixture log = new LogFixture();
    log.write("a", 1, "event a1");
    log.write("b", 1, "event b1");
    log.write("a", 3, "event a3");
    LogFixture reopened = LogFixture.reopened(damaged(log.storage.durable(), SEGMENT, "event b1"));
    assertThatThrownBy(() -> reopened.replay("b")).isInstanceOf(EventsLostException.class);
    assertThatThrownBy(() -> reopened.store.highest("b")).isInstanceOf(EventsLostException.class);
    assertThat(reopened.write("b", 1, "another").failure()).isInstanceOf(EventsLostException.class);
  }

  /** A rewrite moves old events to the end of the log, after newer events of the same id. */
  @Test
  void the_loss_of_a_rewritten_event_is_detected() {
    LogFixture log = new LogFixture();
    log.write("quiet", 1, "event q1");
    int busy = 0;
    while (!log.storage.list().contains(SegmentFormat.fileName(3))) {
      log.write("busy", ++busy, "x".repeat(1000));
    }
    log.write("quiet", 2, "event q2");
    log.deleteTo("busy", busy);
    int others = 0;
    while (!log.storage.list().contains(SegmentFormat.fileName(6))) {
      log.write("other", ++others, "x".repeat(1000));
    }
    Map<String, byte[]> files = log.storage.durable();
    assertThat(files).as("the first event was moved").doesNotContainKey(SEGMENT);
    String moved =
        files.keySet().stream()
            .filter(SegmentFormat::isSegment)
            .filter(name -> new String(segment(files, name), ISO_8859_1).contains("event q1"))
            .findFirst()
            .orElseThrow();
    assertThat(new String(segment(files, moved), ISO_8859_1)).doesNotContain("event q2");

    LogFixture reopened = LogFixture.reopened(damaged(files, moved, "event q1"));
    assertThat(reopened.store.lost()).containsExactly("quiet");
    assertThatThrownBy(() -> reopened.replay("quiet")).isInstanceOf(EventsLostException.class);
  }

  /**
   * When a group is recovered after it has lost its majority, the logs of several members are
   * merged. The merge needs every intact record, even from a damaged batch.
   */
  @Test
  void intact_records_of_a_damaged_last_batch_are_readable_in_a_large_segment() throws IOException {
    WalSettings large =
        new WalSettings(Path.of("/memory"), "", 4 << 20, 1 << 20, Duration.ofMillis(100), 0.25, 4);
    LogFixture log = new LogFixture(new MemoryStorage(), large);
    log.write("a", 1, "event a1");
    log.store.write(
        List.of(LogFixture.event("b", 1, "event b1"), LogFixture.event("c", 1, "event c1")),
        new LogFixture.Result());
    log.run();
    Map<String, byte[]> files = damaged(log.storage.durable(), SEGMENT, "event b1");

    LogInspection inspection = LogInspection.of(MemoryStorage.of(files));
    WalDamagedException damage =
        catchThrowableOfType(WalDamagedException.class, inspection::verify);
    assertThat(inspection.salvage(damage).lost()).contains("c");
    List<Long> found = new ArrayList<>();
    inspection.replay("c", 0, event -> found.add(event.sequenceNr()));
    assertThat(found).containsExactly(1L);
  }

  /**
   * When recovery finds a damaged batch header, it searches the rest of the segment for a later
   * batch. The larger of the two segment sizes exceeds the read buffer, so after that search the
   * buffer no longer holds the damaged header.
   */
  @ParameterizedTest
  @ValueSource(ints = {32 << 10, 4 << 20})
  void a_damaged_header_of_the_last_batch_is_not_mistaken_for_a_torn_write(int segmentSize) {
    WalSettings settings =
        new WalSettings(
            Path.of("/memory"), "", segmentSize, 1 << 20, Duration.ofMillis(100), 0.25, 4);
    LogFixture log = new LogFixture(new MemoryStorage(), settings);
    log.write("a", 1, "event a1");
    assertThat(log.write("a", 2, "event a2").succeeded()).isTrue();
    Map<String, byte[]> files = new HashMap<>(log.storage.durable());
    byte[] bytes = segment(files).clone();
    int event = new String(bytes, ISO_8859_1).indexOf("event a2");
    bytes[event - event % BatchHeader.SECTOR + 20] ^= 4;
    files.put(SEGMENT, bytes);

    LogFixture reopened = new LogFixture(MemoryStorage.of(files), settings);
    assertThat(reopened.store.lost()).containsExactly(UNKNOWN_IDS, "a");
    assertThatThrownBy(() -> reopened.replay("a")).isInstanceOf(EventsLostException.class);
  }

  @Test
  void damage_in_the_last_batch_rejects_all_known_and_unknown_ids() {
    Map<String, byte[]> files = damaged(logOfThreeIds().storage.durable(), SEGMENT, "event c3");
    LogFixture log = LogFixture.reopened(files);
    assertThat(log.store.lost()).containsExactly(UNKNOWN_IDS, "a", "b", "c");
    assertThatThrownBy(() -> log.store.highest("c")).isInstanceOf(EventsLostException.class);
    assertThatThrownBy(() -> log.store.highest("unknown")).isInstanceOf(EventsLostException.class);
    assertThat(log.write("a", 4, "x").failure()).isInstanceOf(EventsLostException.class);

    log.store.neverUsed("new", new LogFixture.Result());
    log.run();
    assertThat(log.write("new", 1, "x").succeeded()).isTrue();
    LogFixture reopened = LogFixture.reopened(log.storage.durable());
    assertThat(reopened.replay("new")).hasSize(1);
    assertThatThrownBy(() -> reopened.replay("c")).isInstanceOf(EventsLostException.class);
  }

  @Test
  void the_damaged_file_is_set_aside_and_a_restarted_log_still_knows_which_ids_lost_events() {
    LogFixture log =
        LogFixture.reopened(damaged(logOfThreeIds().storage.durable(), SEGMENT, "event b2"));
    log.run();
    log.write("a", 4, "event a4");
    assertThat(log.storage.list()).contains(SEGMENT + ".damaged").doesNotContain(SEGMENT);

    MemoryStorage storage = MemoryStorage.of(log.storage.durable());
    LogFixture reopened = new LogFixture(storage);
    assertThat(reopened.store.lost()).containsExactly(UNKNOWN_IDS, "b");
    assertThat(reopened.replay("a")).hasSize(4);
    assertThat(reopened.replay("c")).hasSize(3);
  }

  @Test
  void a_crash_while_the_damaged_segment_is_replaced_loses_no_further_events() {
    Map<String, byte[]> files = damaged(logOfThreeIds().storage.durable(), SEGMENT, "event b2");
    for (int crash = 0; crash < 12; crash++) {
      MemoryStorage storage = MemoryStorage.of(files);
      storage.failFlushAfter(crash);
      try {
        LogFixture log = new LogFixture(storage);
        log.run();
        log.write("b", 4, "x");
      } catch (AssertionError failedToOpen) {
        assertThat(failedToOpen).hasMessageContaining("flush failed");
      }
      LogFixture after = LogFixture.reopened(storage.durable());
      assertThat(after.store.lost()).as("crash at flush %s", crash).containsExactly("", "b");
      assertThat(after.replay("a")).hasSize(3);
      assertThat(after.replay("c")).hasSize(3);
    }
  }

  /**
   * A torn batch was never acknowledged, so it is not damage. If it stayed in the file, it would
   * look like damage as soon as later batches follow it.
   */
  @Test
  void a_torn_batch_in_a_damaged_segment_is_wiped_before_the_next_segment_is_used() {
    LogFixture log = logOfThreeIds();
    log.write("a", 4, "p".repeat(3000));
    Map<String, byte[]> files = damaged(log.storage.durable(), SEGMENT, "event b2");
    byte[] bytes = segment(files);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    Arrays.fill(bytes, end - 1536, end - 1024, (byte) 0);
    LogFixture first = LogFixture.reopened(files);
    assertThat(first.replay("a", 1, 3, 9)).hasSize(3);

    LogFixture second = LogFixture.reopened(first.storage.durable());
    assertThat(second.store.lost()).isEqualTo(first.store.lost()).contains("b");
    assertThat(second.replay("a", 1, 3, 9)).hasSize(3);
  }

  @Test
  void a_missing_segment_affects_only_the_ids_that_had_events_in_it() {
    LogFixture log = new LogFixture();
    log.write("b", 1, "x");
    for (int i = 1; i <= 150; i++) {
      log.write("a", i, "y".repeat(1000));
    }
    Map<String, byte[]> files = new HashMap<>(log.storage.durable());
    byte[] removed = Objects.requireNonNull(files.remove(SegmentFormat.fileName(3)));
    assertThat(removed).isNotEmpty();

    LogFixture reopened = LogFixture.reopened(files);
    assertThat(reopened.store.lost()).containsExactly("a");
    assertThat(reopened.replay("b")).hasSize(1);
    reopened.run();
    LogFixture again = LogFixture.reopened(reopened.storage.durable());
    assertThat(again.store.lost()).containsExactly("a");
  }

  /** Simulates a file system that has lost a file's content, with or without its header. */
  @ParameterizedTest
  @CsvSource({"1, 0", "1, 100", "1, 512", "3, 0", "3, 100", "3, 512"})
  void a_truncated_or_zeroed_segment_is_treated_like_a_missing_one(long segment, int kept) {
    LogFixture log = new LogFixture();
    log.write("b", 1, "x");
    for (int i = 1; i <= 150; i++) {
      log.write("a", i, "y".repeat(1000));
    }
    String name = SegmentFormat.fileName(segment);
    Map<String, byte[]> whole = log.storage.durable();
    Map<String, byte[]> missing = new HashMap<>(whole);
    missing.remove(name);
    Set<String> lost = LogFixture.reopened(missing).store.lost();
    assertThat(lost).contains("a");

    Map<String, byte[]> cut = new HashMap<>(whole);
    cut.put(name, Arrays.copyOf(segment(whole, name), kept));
    assertThat(LogFixture.reopened(cut).store.lost()).as("cut").isEqualTo(lost);

    Map<String, byte[]> zeros = new HashMap<>(whole);
    byte[] bytes = segment(whole, name).clone();
    Arrays.fill(bytes, Math.min(kept, SegmentFormat.HEADER_BYTES), bytes.length, (byte) 0);
    zeros.put(name, bytes);
    LogFixture reopened = LogFixture.reopened(zeros);
    assertThat(reopened.store.lost()).as("zeros").isEqualTo(lost);
    reopened.run();
    assertThat(reopened.storage.list()).contains(name + ".damaged").doesNotContain(name);
    LogFixture again = LogFixture.reopened(reopened.storage.durable());
    assertThat(again.store.lost()).isEqualTo(lost);
  }

  @Test
  void a_damaged_segment_header_loses_no_events() {
    Map<String, byte[]> files = new HashMap<>(logOfThreeIds().storage.durable());
    byte[] segment = segment(files).clone();
    segment[40] ^= 1;
    files.put(SEGMENT, segment);
    LogFixture log = LogFixture.reopened(files);
    assertThat(log.store.lost()).isEmpty();
    assertThat(log.replay("b")).hasSize(3);
    log.run();
    assertThat(log.storage.list()).contains(SEGMENT + ".damaged");
  }
}
