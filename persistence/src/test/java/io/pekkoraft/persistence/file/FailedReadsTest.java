package io.pekkoraft.persistence.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedReadsTest {
  @TempDir Path directory;

  private int readAfter(int failures, String file) throws IOException {
    AtomicInteger left = new AtomicInteger(failures);
    FailedReads.Read read =
        () -> {
          if (left.getAndDecrement() > 0) {
            throw new IOException("injected");
          }
          return 7;
        };
    return FailedReads.repeat(read, directory.resolve(file), 512, Duration.ZERO);
  }

  @Test
  void a_read_succeeds_after_a_few_failures() throws IOException {
    assertThat(readAfter(4, "file")).isEqualTo(7);
  }

  @Test
  void a_read_that_keeps_failing_on_a_working_disk_is_reported_as_an_unreadable_block() {
    assertThatThrownBy(() -> readAfter(100, "file"))
        .isInstanceOf(UnreadableBlockException.class)
        .hasMessageContainingAll("offset 512", "injected");
  }

  @Test
  void a_failed_read_is_reported_as_transient_if_the_disk_accepts_no_writes_either() {
    assertThatThrownBy(() -> readAfter(100, "detached/file"))
        .isInstanceOf(TransientIoException.class)
        .hasMessageContaining("injected");
  }
}
