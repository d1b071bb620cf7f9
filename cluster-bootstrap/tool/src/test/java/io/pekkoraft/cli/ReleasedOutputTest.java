package io.pekkoraft.cli;

import static io.pekkoraft.cli.MockNodes.FREEZE;
import static io.pekkoraft.cli.MockNodes.problem;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scripts depend on the output of release 0.2.0, so these lines and exit codes must not change. In
 * these tests, the file {@code cluster.conf} lists the members c and a, in that order, but not the
 * member b.
 */
@Tag("slow")
class ReleasedOutputTest {
  private final MockNodes nodes = new MockNodes("a", "b", "c");
  private final String b = nodes.address("b");

  @TempDir Path data;

  @BeforeEach
  void listNodes() throws IOException {
    Files.writeString(
        data.resolve("cluster.conf"),
        Stream.of("c", "a")
            .map(id ->
                "{ id = %s, host = \"127.0.0.1\", port = 1, http-port = %s }"
                    .formatted(id, nodes.address(id).replaceFirst(".*:", "")))
            .collect(Collectors.joining(",", "pekko-raft.node.members = [", "]")));
    nodes.on("POST /snapshot", "200 {'index':9}");
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  /**
   * Runs a command and returns its output lines. The long timeout keeps a busy machine from
   * changing the result.
   */
  private List<String> printed(int code, String line) {
    String words = line.replace("NODE", "--node " + b).replace("DATA", "--data " + data);
    return Run.raft((Object[]) (words + " --timeout 1m").split(" "))
        .endsWith(code)
        .out()
        .lines()
        .toList();
  }

  @Test
  void status_shows_the_named_node_or_the_nodes_of_the_cluster_file_in_file_order() {
    assertThat(printed(0, "status NODE")).containsExactly("b  follower  term 2  leader a");
    assertThat(printed(0, "status DATA"))
        .containsExactly("c  follower  term 2  leader a", "a  leader  term 2  leader a");
  }

  @Test
  void the_last_node_option_wins() {
    assertThat(printed(0, "status --node " + nodes.address("a") + " NODE"))
        .containsExactly("b  follower  term 2  leader a");
  }

  @Test
  void snapshot_omits_the_node_id_if_only_one_node_is_named() {
    assertThat(printed(0, "snapshot NODE")).containsExactly("it  has a snapshot up to entry 9");
    nodes.on("c POST /snapshot", problem(503, "NoSnapshot", "no"));
    assertThat(printed(1, "snapshot DATA"))
        .containsExactly("c  because", "a  has a snapshot up to entry 9");
  }

  @Test
  void the_why_command_reports_only_the_named_node_or_the_nodes_of_the_cluster_file() {
    nodes.on("b GET /status", nodes.status("b", ",'reason':'b is slow'"));
    nodes.on("c GET /status", nodes.status("c", ",'reason':'c is slow'"));
    assertThat(printed(0, "why NODE")).containsExactly("b explains");
    assertThat(printed(0, "why DATA")).containsExactly("a explains", "c says: c is slow");
    assertThat(printed(2, "why x DATA")).containsExactly("raft: there is no x among [c, a]");
    nodes.leader = "";
    nodes.on("c GET /status", nodes.status("c", ""));
    assertThat(printed(0, "why DATA")).containsExactly("c explains", "a explains");
  }

  @Test
  void members_prints_a_table() {
    assertThat(printed(0, "members NODE"))
        .hasSize(4)
        .startsWith(
            "id       part     log                  has applied  at                     HTTP",
            "a        leads    has all              9            a:1                    "
                + nodes.address("a"));
  }

  @Test
  void a_membership_change_prints_its_progress_to_standard_output() {
    nodes.on("DELETE /members/c", problem(503, "NewLeader", "no"), "200 {'members':[]}");
    assertThat(printed(0, "remove c NODE"))
        .containsExactly("waiting: because", "c is no member any more");
  }

  @Test
  void load_shows_its_progress_and_checks_the_members_in_the_order_of_their_ids()
      throws IOException {
    Path keys = Files.writeString(data.resolve("keys"), "k\n");
    nodes.on("POST /kv", "200 {'index':9}");
    nodes.on("PUT /kv/k", "204 ");
    nodes.on("GET /kv-local", "200 k\tbGluZSAx\n");
    List<String> lines = printed(0, "load NODE --file " + keys);
    assertThat(lines)
        .anyMatch(line -> line.startsWith("[" + "#".repeat(30) + "] 1 of 1"))
        .endsWith(
            "looking for them on every node ...",
            "  a: 1 of 1",
            "  b: 1 of 1",
            "  c: 1 of 1",
            "OK: all 1 keys are on each of the 3 nodes");
  }

  @Test
  void each_command_prints_the_released_message_for_nodes_that_are_down() {
    nodes.close();
    for (String command : List.of("status", "snapshot")) {
      assertThat(printed(1, command + " NODE")).containsExactly("it  does not answer");
      assertThat(printed(1, command + " DATA"))
          .containsExactly("c  does not answer", "a  does not answer");
    }
    assertThat(printed(1, "members NODE"))
        .containsExactly("no node answers, or none that is a member: see raft status");
    assertThat(printed(1, "why NODE")).containsExactly("no node answers there");
    assertThat(printed(1, "why DATA")).containsExactly("no node answers");
    assertThat(printed(1, "why c DATA")).containsExactly("c does not answer");
    assertThat(printed(1, "incident NODE"))
        .containsExactly(
            "it gives no record: it is down, or wants a token or a certificate; see raft --help");
    assertThat(printed(1, "backup NODE " + data.resolve("kv.backup")))
        .containsExactly("not done: no node answers there");
    assertThat(printed(1, "add d NODE --wait 0"))
        .containsExactly(
            "waiting: no node answers there",
            "not done in time: no node answers there. To wait longer, repeat it, or give --wait"
                + " SECONDS");
    assertThat(printed(2, "load NODE")).containsExactly("raft load: no member answers at " + b);
  }

  @Test
  void the_why_command_gives_up_on_a_frozen_node_early_and_says_so() {
    nodes.on("b GET /status", FREEZE);
    assertThat(Run.raft("why", "--node", b).endsWith(1).out())
        .startsWith("no node answers there; " + b + " was silent for 1.5 s")
        .contains("--timeout");
  }
}
