package io.pekkoraft.persistence.wal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.CrashImages;
import io.pekkoraft.persistence.file.TracedStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A scrub erases deleted events from all files of the write-ahead log, and keeps the other events.
 */
class ScrubTest {
  private static final String SECRET = "a deleted secret ";

  private final TracedStorage storage = TracedStorage.empty();

  /**
   * Writes the given number of events, deletes them, and scrubs the log. Larger numbers also test
   * old segment files that are kept for reuse or have been reused, which may still contain deleted
   * events.
   */
  private SteppedStore scrubbed(int events) throws IOException {
    SteppedStore log = SteppedStore.open(storage.provider());
    log.store().write(List.of(LogFixture.event("quiet", 1, "kept")), failure -> {});
    for (int i = 1; i <= events; i++) {
      log.store().write(List.of(LogFixture.event("busy", i, SECRET.repeat(100))), failure -> {});
      if (i % 15 == 0 || i == events) {
        log.store().deleteTo("busy", i, failure -> {});
      }
      log.run();
    }
    assertThat(hasSecret()).isTrue();
    CompletableFuture<List<String>> scrub = log.store().scrub();
    for (int step = 0; step < 50 && !scrub.isDone(); step++) {
      log.fireTimers();
    }
    assertThat(scrub).isCompletedWithValue(List.of());
    return log;
  }

  private boolean hasSecret() {
    return storage.durable().values().stream()
        .anyMatch(bytes -> new String(bytes, ISO_8859_1).contains(SECRET));
  }

  static IntStream lengths() {
    return IntStream.rangeClosed(1, 45);
  }

  @ParameterizedTest
  @MethodSource("lengths")
  void no_file_contains_a_deleted_event_after_a_scrub(int events) throws IOException {
    assertThat(scrubbed(events).replay("quiet")).containsExactly("1 kept");
    assertThat(hasSecret()).isFalse();
  }

  @Test
  void a_power_loss_at_any_point_loses_no_live_event() throws IOException {
    scrubbed(3);
    CrashImages.of(storage)
        .randomSubsets(2)
        .forEach(image -> {
          try {
            SteppedStore again = SteppedStore.open(TracedStorage.of(image.files()).provider());
            assertThat(again.store().lost()).isEmpty();
            if (again.store().highest("busy") > 0) {
              assertThat(again.replay("quiet")).containsExactly("1 kept");
            }
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        });
  }
}
