package io.pekkoraft.persistence.wal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import io.pekkoraft.persistence.wal.recovery.LogFold;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * After damage, the log writes LOST records, which name the persistence ids that may have lost
 * events. The empty id stands for all ids that the log does not know. Tests that this set of ids
 * survives restarts.
 */
class WalLostTest {
  private static final String TEXT = "t".repeat(1000);

  /** Returns a log of three ids whose last batch is damaged, so any id may have lost events. */
  private static Map<String, byte[]> damaged() {
    LogFixture log = new LogFixture();
    for (int i = 1; i <= 3; i++) {
      log.write("a", i, "event a" + i);
      log.write("b", i, "event b" + i);
      log.write("c", i, "event c" + i);
    }
    return withDamage(log.storage.durable(), "event c3");
  }

  /** Flips a bit in the first occurrence of the text. */
  private static Map<String, byte[]> withDamage(Map<String, byte[]> files, String text) {
    Map<String, byte[]> changed = new HashMap<>(files);
    String name =
        files.keySet().stream()
            .filter(SegmentFormat::isSegment)
            .filter(segment -> indexOf(files, segment, text) > 0)
            .findFirst()
            .orElseThrow();
    byte[] bytes = Objects.requireNonNull(files.get(name)).clone();
    bytes[indexOf(files, name, text)] ^= 4;
    changed.put(name, bytes);
    return changed;
  }

  private static int indexOf(Map<String, byte[]> files, String name, String text) {
    return new String(Objects.requireNonNull(files.get(name)), ISO_8859_1).indexOf(text);
  }

  private static void neverUsed(LogFixture log, String id) {
    LogFixture.Result result = new LogFixture.Result();
    log.store.neverUsed(id, result);
    log.run();
    assertThat(result.succeeded()).isTrue();
  }

  private static int fill(LogFixture log, String id, int from, long segment) {
    int number = from;
    while (!isUsed(log, segment)) {
      assertThat(log.write(id, number++, TEXT).succeeded()).isTrue();
    }
    return number;
  }

  /**
   * Returns whether a segment contains a batch. It works only for a segment that does not reuse an
   * old file.
   */
  private static boolean isUsed(LogFixture log, long segment) {
    byte[] bytes = log.storage.content().get(SegmentFormat.fileName(segment));
    return bytes != null && BatchHeader.isIntact(bytes, SegmentFormat.HEADER_BYTES);
  }

  @Test
  void only_ids_that_the_log_does_not_know_are_reported_as_suspected_of_a_loss() {
    LogFixture log = new LogFixture(MemoryStorage.of(damaged()));
    log.run();
    neverUsed(log, "d");

    assertThat(log.store.lost()).contains("", "a");
    assertThat(log.store.isOnlySuspected("a")).isFalse();
    assertThat(log.store.isOnlySuspected("d")).isFalse();
    assertThat(log.store.isOnlySuspected("new")).isTrue();
  }

  /**
   * A NEVER_USED record declares that an id is new and so has lost nothing. That declaration must
   * still hold if its segment is deleted while an older segment remains, whose LOST record covers
   * all unknown ids.
   */
  @Test
  void an_id_declared_as_new_stays_usable_after_segments_are_dropped() {
    WalSettings keeping =
        new WalSettings(
            Path.of("/memory"), "", LogFixture.SEGMENT_SIZE, 1 << 20, Duration.ofMillis(100), 0, 4);
    LogFixture log = new LogFixture(MemoryStorage.of(damaged()), keeping);
    log.run();
    neverUsed(log, "d");
    assertThat(log.store.highest("d")).isZero();
    int next = fill(log, "d", 1, 5);
    log.deleteTo("d", next - 1);
    assertThat(log.storage.list())
        .contains(SegmentFormat.fileName(2))
        .doesNotContain(SegmentFormat.fileName(3));

    LogFixture reopened = new LogFixture(MemoryStorage.of(log.storage.durable()), keeping);
    assertThat(reopened.store.lost()).containsExactly("", "a", "b", "c");
    assertThat(reopened.write("d", next, "goes on").succeeded()).isTrue();
    assertThat(reopened.write("new", 1, "x").failure()).isInstanceOf(EventsLostException.class);
  }

  /**
   * The first batch of a segment, its opening batch, repeats all LOST records. A damaged opening
   * batch may lack some of those records, so the ids from earlier segments must be kept.
   */
  @Test
  void only_an_intact_opening_batch_replaces_the_set_of_lost_ids() {
    LogFold fold = new LogFold(false);
    fold.index().lose("a");
    BatchHeader opening =
        new BatchHeader(BatchHeader.OPENING, 0, 2, 512, 512, 0, 0, 0, 0, 0, LogEnd.NONE);
    fold.begin(opening, false);
    assertThat(fold.index().lost()).containsExactly("a");
    fold.begin(opening, true);
    assertThat(fold.index().lost()).isEmpty();
  }

  /**
   * The truncated segment has no readable batch, so the log continues from the end of the previous
   * segment.
   */
  @Test
  void a_newest_segment_truncated_in_its_first_batch_is_salvaged_only_once() {
    LogFixture log = new LogFixture();
    for (int i = 0; i < 40; i++) {
      log.write("id-" + i, 1, "x");
    }
    fill(log, "a", 1, 3);
    Map<String, byte[]> files = new HashMap<>(log.storage.durable());
    String newest = SegmentFormat.fileName(3);
    byte[] bytes = Objects.requireNonNull(files.get(newest));
    files.put(newest, Arrays.copyOf(bytes, SegmentFormat.HEADER_BYTES + BatchHeader.SECTOR));

    LogFixture reopened = LogFixture.reopened(files);
    Set<String> lost = reopened.store.lost();
    assertThat(lost).contains("a", "id-7", "");
    reopened.run();
    reopened.fireTimers();
    assertThat(reopened.storage.list()).contains(newest + ".damaged");
    MemoryStorage storage = MemoryStorage.of(reopened.storage.durable());
    assertThatCode(() -> LogInspection.of(storage).verify()).doesNotThrowAnyException();
    assertThat(LogFixture.reopened(storage.durable()).store.lost()).isEqualTo(lost);
  }
}
