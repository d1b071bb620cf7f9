package io.pekkoraft.cli;

import static io.pekkoraft.cli.MockNodes.FREEZE;
import static io.pekkoraft.cli.MockNodes.HANG_UP;
import static io.pekkoraft.cli.MockNodes.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.admin.JsonFields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the commands that inspect and change a group. The commands are given the address of the
 * follower b.
 */
@Tag("slow")
class GroupCommandsTest {
  private final MockNodes nodes = new MockNodes("a", "b", "c");

  @AfterEach
  void stop() {
    nodes.close();
  }

  private Run raft(String line) {
    return Run.raft(
        (Object[]) ("--timeout 1m --node " + nodes.address("b") + " " + line).split(" "));
  }

  @Test
  void one_address_is_enough_to_show_all_members() {
    assertThat(raft("status --all").done().lines())
        .containsExactly(
            "a  leader  term 2  leader a",
            "b  follower  term 2  leader a",
            "c  follower  term 2  leader a");
    assertThat(raft("why c").done()).isEqualTo("c explains\n");
  }

  @Test
  void a_single_address_limits_status_why_and_snapshot_to_that_node() {
    nodes.on("c GET /status", nodes.status("c", ",'reason':'c is slow'"));
    nodes.on("POST /snapshot", "200 {'index':9}");
    assertThat(raft("status").done()).isEqualTo("b  follower  term 2  leader a\n");
    assertThat(raft("why").done()).isEqualTo("b explains\n");
    assertThat(raft("snapshot").done()).isEqualTo("b  has a snapshot up to entry 9\n");
  }

  @Test
  void the_local_cluster_includes_members_that_its_file_does_not_list(@TempDir Path data)
      throws IOException {
    Files.writeString(
        data.resolve("cluster.conf"),
        "pekko-raft.node.members = [{ id = c, host = \"127.0.0.1\", port = 1, http-port = %s }]"
            .formatted(nodes.address("c").replaceFirst(".*:", "")));
    nodes.on("b GET /status", nodes.status("b", ",'reason':'b is slow'"));
    assertThat(Run.raft("status", "--data", data, "--timeout=1m").done().lines())
        .map(line -> line.substring(0, 1))
        .containsExactly("a", "b", "c");
    assertThat(Run.raft("why", "--data", data, "--timeout=1m").done().lines())
        .containsExactly("a explains", "b says: b is slow");
  }

  @ParameterizedTest
  @CsvSource({"status", "snapshot", "why", "incident", "add d --wait 0"})
  void a_command_names_the_address_that_does_not_answer(String command) {
    nodes.on("GET /status", HANG_UP);
    assertThat(raft(command).endsWith(1).out()).contains(nodes.address("b"));
  }

  @Test
  void the_why_command_gives_up_on_a_frozen_node_early_and_says_so() {
    nodes.on("b GET /status", FREEZE);
    assertThat(Run.raft("why", "--node", nodes.address("b")).endsWith(1).out())
        .startsWith("no node answers")
        .contains(nodes.address("b") + " was silent for 1.5 s", "--timeout");
  }

  @Test
  void a_usage_error_names_the_command() {
    assertThat(raft("why x").endsWith(2).out()).startsWith("raft why: there is no x among [");
  }

  @Test
  void members_prints_a_table() {
    assertThat(raft("members").done().lines())
        .hasSize(4)
        .startsWith(
            "id       part     log                  has applied  at                     HTTP",
            "a        leads    has all              9            a:1                    "
                + nodes.address("a"));
  }

  @Test
  void load_shows_its_progress_and_checks_the_members_in_the_order_of_their_ids(@TempDir Path data)
      throws IOException {
    Path keys = Files.writeString(data.resolve("keys"), "k\n");
    nodes.on("POST /kv", "200 {'index':9}");
    nodes.on("PUT /kv/k", "204 ");
    nodes.on("GET /kv-local", "200 k\tbGluZSAx\n");
    Run run = raft("load --file " + keys);
    assertThat(run.done().lines())
        .endsWith(
            "  a: 1 of 1",
            "  b: 1 of 1",
            "  c: 1 of 1",
            "OK: all 1 keys are on each of the 3 nodes");
    assertThat(run.err()).contains("[" + "#".repeat(30) + "] 1 of 1");
  }

  @Test
  void several_addresses_come_from_the_option_or_the_variable() {
    nodes.on("a GET /status", HANG_UP);
    String both = nodes.address("a") + "," + nodes.address("b");
    String status = Run.raft("status", "--node=" + both, "--timeout=1m").done();
    assertThat(status.lines()).hasSize(3);
    assertThat(status).startsWith("a  does not answer").contains("c  follower");
    assertThat(
            Run.raft(Map.of("PEKKO_RAFT_TOOL_NODES", both), new byte[0], "status", "--timeout=1m")
                .done())
        .isEqualTo(status);
  }

  @Test
  void frozen_members_are_asked_once_and_not_waited_for() {
    raft("status").done(); // Loads the classes, which can take long on a busy machine.
    nodes.on("a GET /status", FREEZE);
    nodes.on("c GET /status", FREEZE);
    nodes.leader = "";
    assertThat(raft("why --json --timeout 50ms").done())
        .contains("\"silent\":[\"a\",\"c\"]", "b explains");
    assertThat(nodes.requests("GET /why")).extracting(MockNodes.Request::node).containsExactly("b");
  }

  @Test
  void without_a_leader_health_and_status_check_fail_but_plain_status_succeeds() {
    assertThat(raft("health").done()).startsWith("Healthy. a leads.");
    raft("status --check").endsWith(0);

    nodes.leader = "";
    assertThat(raft("health").endsWith(1).out()).startsWith("No leader: writes fail");
    raft("status --check").endsWith(1);
    raft("status").endsWith(0);

    nodes.on("GET /status", HANG_UP);
    assertThat(raft("health --json").endsWith(1).out())
        .contains("No member answers", "\"writable\":false");
  }

  @Test
  void health_asks_the_next_member_if_the_leader_does_not_report_it() {
    nodes.on("a GET /health", problem(503, "Stopping", "no"));
    assertThat(raft("health").done()).startsWith("Healthy.");
    assertThat(nodes.requests("GET /health"))
        .extracting(MockNodes.Request::node)
        .containsExactly("a", "b");

    nodes.on("GET /health", HANG_UP);
    assertThat(raft("health").endsWith(1).out())
        .startsWith("No member answers")
        .contains("a: because", "b: does not answer");
  }

  @Test
  void health_shows_the_leaders_own_health_report() {
    nodes.on(
        "a GET /health",
        "503 {'level':'failing','writable':false,'headline':'Full','detail':'Delete.','problems':[{'members':['a','b'],'text':'no"
            + " room'}]}");
    assertThat(raft("health").endsWith(1).out().lines())
        .containsExactly("Full. Delete.", "  a, b: no room");
  }

  @Test
  void a_transfer_to_the_current_leader_succeeds_without_a_transfer_request() {
    assertThat(raft("transfer a").done()).isEqualTo("a leads\n");
    assertThat(nodes.requests("POST")).isEmpty();
  }

  @Test
  void a_transfer_whose_answer_is_lost_is_not_made_twice() {
    nodes.on("a POST /transfer", HANG_UP);
    nodes.on("POST /transfer", problem(503, "NotLeader", "no"));
    String before = nodes.status("a", "");
    String cBefore = nodes.status("c", "");
    nodes.leader = "c";
    nodes.on("a GET /status", before, nodes.status("a", ""));
    nodes.on("c GET /status", cBefore, nodes.status("c", ""));
    assertThat(raft("transfer --wait 5").done()).endsWith("c leads\n");
  }

  @Test
  void a_refusal_is_reported_as_not_done_unless_an_earlier_attempt_may_take_effect() {
    nodes.on("DELETE /members/c", problem(503, "NoLiveMajority", "no"));
    assertThat(raft("remove c").endsWith(1).out()).isEqualTo("not done: because\n");

    nodes.on(
        "DELETE /members/c",
        problem(504, "Indeterminate", "unknown"),
        problem(503, "NoLiveMajority", "no"));
    Run run = raft("remove c").endsWith(1);
    assertThat(run.err()).isEqualTo("waiting: because\n");
    assertThat(run.out()).isEqualTo("outcome unknown (see raft members): because\n");

    nodes.on(
        "DELETE /members/c",
        problem(504, "Indeterminate", "unknown"),
        problem(404, "NotFound", "no"));
    assertThat(raft("remove c").done()).isEqualTo("c is no member any more\n");
  }

  @ParameterizedTest
  @CsvSource({"401, Unauthorized", "403, Forbidden"})
  void a_change_is_retried_at_the_named_node_if_the_leader_refuses_the_client(
      int status, String outcome) {
    nodes.on("a POST /members", problem(status, outcome, "no"));
    nodes.on("b POST /members", "200 {'members':[{'id':'d','address':'x'}]}");
    assertThat(raft("--learner add d").done()).isEqualTo("d learns\n");
    assertThat(nodes.requests("POST"))
        .extracting(MockNodes.Request::node)
        .containsExactly("a", "b");
  }

  @Test
  void results_and_failures_are_one_json_object_with_stable_field_names() {
    nodes.on("POST /snapshot", "200 {'index':9}");
    assertThat(raft("snapshot --json").done())
        .isEqualTo("{\"snapshots\":[{\"error\":\"\",\"id\":\"b\",\"index\":9}]}\n");
    assertThat(raft("--json members").done())
        .contains(
            "\"appliedIndex\":9",
            "\"id\":\"a\",\"part\":\"leads\",\"progress\":{\"answers\":true,\"lacks\":0");
    JsonFields status = JsonFields.parse(raft("status --json").done());
    assertThat(status.text("leader")).isEqualTo("a");
    assertThat(status.objects("members", member -> member.text("id")))
        .containsExactly("a", "b", "c");
    assertThat(raft("remove x --json").endsWith(1).out())
        .isEqualTo("{\"detail\":\"because\",\"done\":\"no\",\"outcome\":\"NotFound\"}\n");
  }
}
