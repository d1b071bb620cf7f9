package io.pekkoraft.server.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.local.ClusterFile;
import io.pekkoraft.failover.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the member list that {@code bin/run-cluster} writes at each start. */
class ClusterFileTest {
  @TempDir Path data;
  private Path file;

  @BeforeEach
  void aNodeHasJoined() throws IOException {
    file = data.resolve(ClusterFile.NAME);
    ClusterFileWriter.write(file, 3, 2551, 8081);
    ClusterFileWriter.add(file, "e", true);
  }

  @Test
  void a_new_group_does_not_list_a_node_that_joined_an_earlier_group() throws IOException {
    ClusterFileWriter.write(file, 3, 2551, 8081);
    assertThat(ClusterFile.read(file)).containsOnlyKeys("a", "b", "c");
  }

  /** Adds 40 nodes to a cluster file. The arguments are the file and a prefix for the ids. */
  static final class Joining {
    private Joining() {}

    public static void main(String[] arguments) throws IOException {
      for (int i = 0; i < 40; i++) {
        ClusterFileWriter.add(Path.of(arguments[0]), arguments[1] + i, false);
      }
    }
  }

  @Test
  void nodes_that_join_at_the_same_time_are_all_listed() throws Exception {
    List<ChildProcess> processes = new ArrayList<>();
    for (String name : List.of("x", "y")) {
      List<String> arguments = List.of(file.toString(), name);
      processes.add(
          ChildProcess.start(List.of(), Joining.class, arguments, data.resolve(name), none -> {}));
    }
    for (ChildProcess process : processes) {
      process.awaitEnd(Duration.ofMinutes(1));
    }
    assertThat(ClusterFile.read(file).values().stream().map(NodeClient::address).distinct())
        .hasSize(84);
  }

  @Test
  void a_node_that_has_joined_and_has_data_stays_listed_and_gets_its_own_ports()
      throws IOException {
    Files.writeString(Files.createDirectory(data.resolve("e")).resolve("IDENTITY"), "e");
    ClusterFileWriter.write(file, 4, 3551, 9081);
    assertThat(ClusterFile.read(file)).containsOnlyKeys("a", "b", "c", "d", "e");
    assertThat(ClusterFile.read(file).values().stream().map(NodeClient::address))
        .containsExactly(
            "127.0.0.1:9081",
            "127.0.0.1:9082",
            "127.0.0.1:9083",
            "127.0.0.1:9084",
            "127.0.0.1:9085");
    assertThat(file).content().contains("port = 3555, http-port = 9085, witness = true");
  }

  @Test
  void added_settings_survive_a_restart_and_a_join() throws IOException {
    String inside = "  http.token-file = ${HOME}/token\n";
    String behind = "pekko-raft.backup { every = 1 hour, directory = backups }\n";
    Files.writeString(file, Files.readString(file).replace("  ]\n", "  ]\n" + inside) + behind);
    ClusterFileWriter.write(file, 3, 2551, 8081);
    ClusterFileWriter.add(file, "d", false);
    assertThat(file).content().contains(inside).endsWith(behind).containsOnlyOnce("id = a");
    assertThat(ClusterFile.read(file)).containsOnlyKeys("a", "b", "c", "d");
  }

  @Test
  void a_member_list_in_a_custom_layout_is_overridden_by_an_appended_list() throws IOException {
    String own =
        "pekko-raft.node { cluster = mine, members = [ { id = a, host = 127.0.0.1, port = 1,"
            + " http-port = 9 } ] }";
    Files.writeString(file, own);
    ClusterFileWriter.add(file, "b", false);
    ClusterFileWriter.add(file, "c", false);
    assertThat(file)
        .content()
        .startsWith(own)
        .containsOnlyOnce("id = b")
        .doesNotContain("cluster = local");
    assertThat(ClusterFile.read(file)).containsOnlyKeys("a", "b", "c");
  }

  @Test
  void a_file_from_an_earlier_version_is_updated_to_allow_membership_changes() throws IOException {
    String allowed = "  http.change-members = true\n";
    Files.writeString(file, Files.readString(file).replace(allowed, ""));
    ClusterFileWriter.write(file, 3, 2551, 8081);
    assertThat(file).content().containsOnlyOnce(allowed);
  }

  @Test
  void the_error_for_a_missing_file_suggests_naming_the_data_directory() {
    assertThatThrownBy(() -> ClusterFile.read(data.resolve("other").resolve(ClusterFile.NAME)))
        .hasMessageContaining("start the cluster first")
        .hasMessageContaining("or name the directory of its data");
  }
}
