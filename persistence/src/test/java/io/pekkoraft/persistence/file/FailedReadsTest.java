package io.pekkoraft.persistence.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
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

  /** Only the owner of a directory may choose its time, and Kubernetes gives a volume a group. */
  @Test
  @Tag("extended")
  @Tag("machine")
  void an_unreadable_block_is_recognized_in_a_directory_that_another_user_owns()
      throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwx---"));
    Files.setAttribute(directory, "unix:uid", 12345);

    String said =
        Program.java(FailedReadsTest.class)
            .with(directory)
            .under(List.of("setpriv", "--inh-caps=-all", "--bounding-set=-all"))
            .run()
            .output();

    assertThat(said).contains(UnreadableBlockException.class.getName());
    assertThat(directory).isEmptyDirectory();
  }

  /** Ends with the exception of a read that keeps failing in the given directory. */
  public static void main(String[] arguments) throws IOException {
    FailedReadsTest test = new FailedReadsTest();
    test.directory = Path.of(arguments[0]);
    test.readAfter(100, "file");
  }
}
