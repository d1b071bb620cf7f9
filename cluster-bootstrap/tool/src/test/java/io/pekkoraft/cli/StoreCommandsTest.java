package io.pekkoraft.cli;

import static io.pekkoraft.cli.MockNodes.HANG_UP;
import static io.pekkoraft.cli.MockNodes.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.MockNodes.Request;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the key, watch and lock commands against failing nodes. The commands are given the address
 * of one node.
 */
@Tag("slow")
class StoreCommandsTest {
  private final MockNodes nodes = new MockNodes("a", "b");

  @AfterEach
  void stop() {
    nodes.close();
  }

  private Run raft(String line) {
    return Run.raft(
        (Object[])
            ("--timeout 1m --wait 1m --node " + nodes.address("a") + " " + line).split(" ", -1));
  }

  @Test
  void an_unanswered_write_is_repeated_at_another_node_with_the_same_idempotency_key() {
    nodes.on("a PUT /kv/k", HANG_UP);
    nodes.on("b PUT /kv/k", "204 ");
    raft("put k @v").done();
    List<Request> puts = nodes.requests("PUT");
    assertThat(puts).extracting(Request::node).containsExactly("a", "b");
    assertThat(puts).extracting(Request::body).containsOnly("@v");
    assertThat(puts.get(1).idempotencyKey()).isNotEmpty().isEqualTo(puts.get(0).idempotencyKey());
  }

  @Test
  void a_failed_write_reports_an_unknown_outcome_if_any_of_its_attempts_got_no_answer() {
    nodes.on("PUT /kv/k", "502 Bad Gateway", problem(401, "Unauthorized", "no"));
    Run run = raft("put k v").endsWith(1);
    assertThat(run.err()).startsWith("outcome unknown: ");
    assertThat(run.out()).isEmpty();
  }

  @Test
  void an_unauthorized_request_is_not_retried() {
    nodes.on("GET /status", problem(401, "Unauthorized", "no"));
    assertThat(raft("get k").endsWith(1).err()).contains("because");
    assertThat(nodes.requests).hasSize(1);
  }

  @Test
  void a_list_quotes_control_characters_and_does_not_print_binary_values() {
    nodes.on("GET /kv-local", "200 p/%0A\t/w==\np/2\tMg==\n");
    assertThat(raft("list p/ --values").done().lines())
        .containsExactly("\"p/\\n\"\t(1 bytes)", "p/2\t2");
    assertThat(nodes.requests("GET /kv-local?prefix=p%2F")).hasSize(1);
  }

  @Test
  void a_deletion_by_prefix_waits_for_a_node_that_is_catching_up() {
    nodes.on("DELETE /kv", problem(409, "Rejected", "no"), "200 {'deleted':2}");
    assertThat(raft("delete --prefix p/").done()).isEqualTo("2 deleted\n");

    nodes.on("DELETE /kv", problem(409, "Rejected", "no"));
    assertThat(raft("delete --prefix p/ --wait 0").endsWith(1).err())
        .endsWith("not done: because\n");
  }

  @Test
  void a_watch_misses_no_change_after_a_listing_or_a_switch_to_another_node() {
    nodes.on(
        "GET /map/m",
        "200 {'entries':[{'key':'j','value':'0'}],'cursor':'1-4','more':true}",
        "200 {'entries':[{'key':'k','value':'0'}],'cursor':'1-5','more':false}");
    nodes.on(
        "a GET /watch/m",
        "200 {'key':'k','value':'1','cursor':'1-5-1'}\n{'key':'l','val",
        problem(503, "NoLeader", "no"));
    nodes.on("b GET /watch/m", "200 {'key':'l','value':null,'cursor':'1-6'}\n");
    nodes.on("b GET /status", HANG_UP, nodes.status("b", ""));
    Run run =
        Run.raft(
            "watch",
            "--map",
            "m",
            "--existing",
            "--count",
            2,
            "--node",
            nodes.address("a"),
            "--timeout",
            "1m");
    assertThat(run.done().lines())
        .containsExactly("put\tj\t0", "put\tk\t0", "put\tk\t1", "delete\tl");
    assertThat(nodes.requests("GET /map/m"))
        .last()
        .extracting(Request::line)
        .asString()
        .endsWith("after=j");
    List<Request> watches = nodes.requests("GET /watch");
    assertThat(watches.get(0).line()).endsWith("cursor=1-4");
    assertThat(watches.get(watches.size() - 1).line()).endsWith("cursor=1-5-1");
  }

  @Test
  void a_watch_ends_when_the_changes_after_its_cursor_are_no_longer_kept() {
    nodes.on("GET /watch/m", "200 {'outcome':'Forgotten','cursor':'1-2'}\n");
    assertThat(raft("watch --map m --cursor 1-2").endsWith(1).err())
        .contains("after 1-2", "--existing");
  }

  @Test
  void no_write_is_sent_to_an_address_that_now_belongs_to_another_group() {
    nodes.on("a GET /status", nodes.status("a", ",'groupIncarnation':'a1'"));
    nodes.on("b GET /status", nodes.status("b", ",'groupIncarnation':'b2'"));
    nodes.on("a DELETE /kv/k", HANG_UP, "204 ");
    nodes.on("b DELETE /kv/k", "204 ");
    raft("delete k").done();
    assertThat(nodes.requests("DELETE")).extracting(Request::node).containsExactly("a", "a");
    assertThat(raft("status --all").done()).contains("b  is not at " + nodes.address("b"));
  }

  @Test
  void a_lock_is_released_by_its_token() {
    nodes.on("POST /locks/l", "200 {'token':7}");
    nodes.on("DELETE /locks/l", "204 ");
    assertThat(raft("lock l --ttl 1h -- test -- = --").endsWith(0).err()).isEmpty();
    assertThat(nodes.requests("DELETE"))
        .extracting(request -> request.line().endsWith("&token=7"))
        .containsExactly(true);
  }

  @Test
  void a_lock_waiter_keeps_its_queue_position_between_requests() {
    nodes.on("POST /locks/l", problem(409, "Held", "no"), "200 {'token':7}");
    nodes.on("DELETE /locks/l", "204 ");
    raft("lock l --ttl 1h -- true").endsWith(0);
    assertThat(nodes.requests("POST"))
        .extracting(request -> request.line().contains("&queue=15000ms"))
        .containsExactly(true, true, false); // the last request renews the lock
  }

  @Test
  void a_lock_waiter_retries_through_an_outage_unless_it_has_a_time_limit() {
    String[] answers = new String[9];
    Arrays.fill(answers, problem(503, "NoLeader", "no"));
    answers[0] = "200 {'token':7}";
    answers[8] = "200 {'token':8}";
    nodes.on("POST /locks/l", answers);
    nodes.on("DELETE /locks/l", "204 ");
    String node = "--node=" + nodes.address("a");
    Run.raft("lock", "l", node, "--ttl=2s", "--", "true").endsWith(0);

    nodes.on("POST /locks/l", answers[1]);
    Run.raft("lock", "l", node, "--wait=0", "--", "true").endsWith(75);
  }

  @ParameterizedTest
  @CsvSource({
    "'delete --prefix ', --all",
    "delete, one of KEY",
    "delete k --all, one of KEY",
    "delete --all --if 3, single key",
    "put k v --ttl 5s, --map NAME",
    "put k v --map m --ttl soon, 30s",
    "get k --map a/b, no slash",
    "'get ', at least one character",
    "watch, --map NAME",
    "put k \uFFFD, LC_ALL",
    "lock l, COMMAND",
    "lock l true --permits 2, before the command",
    "lock l --ttl 10ms -- true, at least 1s"
  })
  void a_usage_error_sends_no_request(String line, String advice) {
    assertThat(raft(line).endsWith(2).err()).contains(advice);
    assertThat(nodes.requests).isEmpty();
  }
}
