package io.pekkoraft.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@Tag("load")
class ClusterBenchmarkIT {
  private static final String COMPARED = "\\| 256 \\| 8 \\|( [1-9][0-9,]* \\|){2} [0-9.]+ ";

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

  @Test
  void a_group_with_a_secret_is_compared_with_a_plain_one() {
    assertThat(run("--secret", "1", "--seconds", "1", "--processes", "1"))
        .contains("| plain group, 256 bytes", "| group with TLS, 256 bytes")
        .containsPattern("The group with TLS reaches [0-9.]+ of");
  }

  @Test
  void the_journal_is_compared_with_postgresql() throws IOException {
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
    assertThat(
            run("--postgresql", 1, "--seconds", 1, "--outstanding", "8,1", "--round-trip-ms", 10))
        .contains("one turn of 1 s", "| PostgreSQL |")
        .as("the single entity is on a follower")
        .contains("| 256 | 1 | 0 % |")
        .containsPattern(COMPARED);
  }

  /**
   * The journal and PostgreSQL run twice each. The first run must not leave servers or files behind
   * that disturb the second.
   */
  @Test
  void entities_without_sharding_are_compared_over_several_runs() throws IOException {
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
    assertThat(run("--postgresql-unsharded", 2, "--seconds", 1, "--outstanding", 8))
        .contains("Entities in one process, which does not lead, after 1 s", "medians of 2 turns")
        .containsPattern(COMPARED);
  }

  /** The benchmark itself fails if either system writes faster than the emulated delays allow. */
  @Test
  void the_core_is_compared_with_jgroups_raft_under_emulated_delays() {
    assertThat(
            run(
                "--jgroups",
                1,
                "--seconds",
                1,
                "--outstanding",
                8,
                "--flush-ms",
                20,
                "--round-trip-ms",
                20))
        .contains(
            "Flushes of 20.0 ms and round trips of 20.0 ms are emulated.",
            "| 256 | 8 | 100 % |",
            "| jgroups-raft |")
        .containsPattern(COMPARED);
  }

  @Test
  void ask_is_compared_with_jgroups_raft() {
    assertThat(run("--ask", 1, "--seconds", 1, "--outstanding", 8)).containsPattern(COMPARED);
  }

  @Test
  void idle_clients_are_measured() {
    assertThat(run("--idle-clients", 3, "--seconds", 1))
        .containsPattern("3 idle clients: [0-9.]+ cores")
        .contains("a write by each after a kill: 3 of 3 confirmed");
  }

  @Test
  void a_map_is_measured_first_with_a_tenth_of_its_keys_and_then_with_all_of_them() {
    assertThat(run("--keys", 1000)).containsPattern("(?s)100 keys, .*1,000 keys, 0 MiB: snapshot");
  }

  @Test
  void the_journal_is_measured_at_two_sizes() {
    assertThat(run("--tenfold", 100))
        .contains(
            "| entities | 100 |",
            "| events of an entity | 1,000 |",
            "| live queries | 10 |",
            "| projections | 1 |",
            "| events in a backup | 4,000 |");
  }

  private String run(Object... options) {
    Path data = temp.resolve("data");
    String said =
        Program.java(ClusterBenchmark.class)
            .with("--directory", data, "--warm-up", 1)
            .with(options)
            // The members' processes inherit this option. Peak speed does not matter here.
            .variable("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")
            .output();
    assertThat(data).doesNotExist();
    return said;
  }
}
