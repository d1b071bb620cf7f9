package io.pekkoraft.persistence.wal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WalTransientErrorsTest {
  private static final String TEXT = "x".repeat(5_000);

  /** The workload makes the log create, seal, copy, drop and recycle segments. */
  @Test
  void the_log_survives_running_out_of_file_descriptors_at_any_point() {
    for (int opens = 0; ; opens++) {
      LogFixture log = new LogFixture();
      log.write("quiet", 1, "kept");
      log.storage.refuseOpenAfter(opens);
      for (int number = 1; number <= 40; number++) {
        if (!log.write("busy", number, TEXT).succeeded()) {
          log.fireTimers();
          assertThat(log.write("busy", number, TEXT).failure()).as("open %d", opens).isNull();
        }
        if (number % 30 == 0) {
          log.deleteTo("busy", number);
        }
      }
      if (!log.storage.hasRefusedOpen()) {
        assertThat(opens).isGreaterThan(20);
        return;
      }
      assertThat(log.deleteTo("busy", 40).failure()).isNull();
      CompletableFuture<List<String>> scrub = log.store.scrub();
      for (int i = 0; i < 50 && !scrub.isDone(); i++) {
        log.fireTimers();
      }

      assertThat(scrub).as("open %d", opens).isCompleted();
      assertThat(log.storage.durable().values())
          .noneMatch(file -> new String(file, ISO_8859_1).contains("x".repeat(100)));
      assertThat(LogFixture.reopened(log.storage.durable()).replay("quiet"))
          .containsExactly("1 kept");
    }
  }

  @Test
  void a_replay_that_cannot_open_its_file_leaves_the_log_usable() {
    LogFixture log = new LogFixture();
    log.write("a", 1, "x");
    log.storage.refuseOpenAfter(0);

    assertThatThrownBy(() -> log.replay("a")).hasMessageContaining("injected");
    assertThat(log.write("a", 2, "y").failure()).isNull();
  }
}
