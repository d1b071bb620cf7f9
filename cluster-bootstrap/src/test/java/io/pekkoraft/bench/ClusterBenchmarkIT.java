package io.pekkoraft.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class ClusterBenchmarkIT {
  @TempDir Path temp;

  @Test
  void a_short_run_prints_its_row_and_leaves_nothing_behind() {
    assertThat(run("--seconds", "0", "--kills", "1", "--restarts", "0"))
        .containsPattern("\\| kill -9 of the leader, 1 times \\|  \\| [0-9,]+ \\|");
  }

  @Test
  void the_typed_api_is_compared_with_the_byte_api() {
    assertThat(run("--typed", "1", "--seconds", "1", "--processes", "1"))
        .contains("| byte API, 256 bytes, 1,024 outstanding")
        .contains("| typed API, 256 bytes, 1,024 outstanding")
        .containsPattern("The typed API reaches [0-9.]+ of");
  }

  private String run(Object... options) {
    Path data = temp.resolve("data");
    String said =
        Program.java(ClusterBenchmark.class)
            .with("--directory", data, "--warm-up", 1)
            .with(options)
            // For the members' processes too: here nothing is measured.
            .variable("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")
            .output();
    assertThat(data).doesNotExist();
    return said;
  }
}
