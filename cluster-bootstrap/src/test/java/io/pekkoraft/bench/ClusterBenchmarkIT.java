package io.pekkoraft.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class ClusterBenchmarkIT {
  @TempDir Path temp;

  @Test
  void a_short_run_prints_its_row_and_leaves_nothing_behind()
      throws IOException, InterruptedException {
    assertThat(run("--seconds", "0", "--kills", "1", "--restarts", "0"))
        .containsPattern("\\| kill -9 of the leader, 1 times \\|  \\| [0-9,]+ \\|");
  }

  @Test
  void the_typed_api_is_compared_with_the_byte_api() throws IOException, InterruptedException {
    assertThat(run("--typed", "1", "--seconds", "1", "--processes", "1"))
        .contains("| byte API, 256 bytes, 1,024 outstanding")
        .contains("| typed API, 256 bytes, 1,024 outstanding")
        .containsPattern("The typed API reaches [0-9.]+ of");
  }

  private String run(String... options) throws IOException, InterruptedException {
    Path data = temp.resolve("data");
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                ClusterBenchmark.class.getName(),
                "--directory",
                data.toString(),
                "--warm-up",
                "1")
            .redirectErrorStream(true);
    builder.command().addAll(List.of(options));
    // For the members' processes too: here nothing is measured.
    builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
    Process benchmark = builder.start();
    String said = new String(benchmark.getInputStream().readAllBytes(), UTF_8);
    assertThat(benchmark.waitFor()).as(said).isZero();
    assertThat(data).doesNotExist();
    return said;
  }
}
