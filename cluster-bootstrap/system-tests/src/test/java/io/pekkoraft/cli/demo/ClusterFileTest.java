package io.pekkoraft.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cli.admin.NodeClient;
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

/** Whom a start of {@code bin/run-cluster} lists. */
class ClusterFileTest {
  @TempDir Path data;
  private Path file;

  @BeforeEach
  void aNodeHasJoined() throws IOException {
    file = data.resolve(ClusterFile.NAME);
    ClusterFile.write(file, 3, 2551, 8081);
    ClusterFile.add(file, "e", true);
  }

  @Test
  void a_group_that_is_yet_to_form_does_not_wait_for_a_node_that_joined_an_earlier_one()
      throws IOException {
    ClusterFile.write(file, 3, 2551, 8081);
    assertThat(ClusterFile.read(file)).containsOnlyKeys("a", "b", "c");
  }

  /** Adds 40 nodes to a file, whose names begin as it is told. */
  static final class Joining {
    private Joining() {}

    public static void main(String[] arguments) throws IOException {
      for (int i = 0; i < 40; i++) {
        ClusterFile.add(Path.of(arguments[0]), arguments[1] + i, false);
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
  void a_node_that_joined_stays_while_there_is_data_and_shares_no_port() throws IOException {
    Files.writeString(Files.createDirectory(data.resolve("e")).resolve("IDENTITY"), "e");
    ClusterFile.write(file, 4, 3551, 9081);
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
  void settings_that_were_added_outlast_a_start_and_a_node_that_joins() throws IOException {
    String inside = "  http.token-file = ${HOME}/token\n";
    String behind = "pekko-raft.backup { every = 1 hour, directory = backups }\n";
    Files.writeString(file, Files.readString(file).replace("  ]\n", "  ]\n" + inside) + behind);
    ClusterFile.write(file, 3, 2551, 8081);
    ClusterFile.add(file, "d", false);
    assertThat(file).content().contains(inside).endsWith(behind).containsOnlyOnce("id = a");
    assertThat(ClusterFile.read(file)).containsOnlyKeys("a", "b", "c", "d");
  }

  @Test
  void members_in_another_layout_give_way_to_a_list_behind_them() throws IOException {
    String own =
        "pekko-raft.node { cluster = mine, members = [ { id = a, host = 127.0.0.1, port = 1,"
            + " http-port = 9 } ] }";
    Files.writeString(file, own);
    ClusterFile.add(file, "b", false);
    ClusterFile.add(file, "c", false);
    assertThat(file)
        .content()
        .startsWith(own)
        .containsOnlyOnce("id = b")
        .doesNotContain("cluster = local");
    assertThat(ClusterFile.read(file)).containsOnlyKeys("a", "b", "c");
  }

  @Test
  void the_file_of_an_earlier_version_comes_to_allow_changes_of_members() throws IOException {
    String allowed = "  http.change-members = true\n";
    Files.writeString(file, Files.readString(file).replace(allowed, ""));
    ClusterFile.write(file, 3, 2551, 8081);
    assertThat(file).content().containsOnlyOnce(allowed);
  }

  @Test
  void who_asks_in_the_wrong_directory_is_told_that_there_may_be_another() {
    assertThatThrownBy(() -> ClusterFile.read(data.resolve("other").resolve(ClusterFile.NAME)))
        .hasMessageContaining("start the cluster first")
        .hasMessageContaining("or name the directory of its data");
  }
}
