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
  private static final String UPGRADED = ",'version':'1.0'";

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
  void list_and_delete_respect_the_prefix_on_a_node_of_an_older_release() {
    nodes.on("GET /kv-local", "200 a\tMQ==\np/%0A\t/w==\np/2\tMg==\nq\tMw==\n");
    nodes.on("DELETE /kv", problem(405, "MethodNotAllowed", "no"));
    nodes.on("DELETE /kv/p/\n", "204 ");
    nodes.on("DELETE /kv/p/2", "204 ");
    assertThat(raft("list p/ --values").done().lines())
        .containsExactly("\"p/\\n\"\t(1 bytes)", "p/2\t2");
    assertThat(raft("delete --prefix p/").done()).isEqualTo("2 deleted\n");
    assertThat(nodes.requests("DELETE /kv/"))
        .extracting(Request::line)
        .containsExactly("DELETE /kv/p%2F%0A", "DELETE /kv/p%2F2");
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
    nodes.on("a GET /status", nodes.status("a", UPGRADED));
    nodes.on("b GET /status", HANG_UP, nodes.status("b", UPGRADED));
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
    nodes.on("a GET /status", nodes.status("a", UPGRADED));
    nodes.on("GET /watch/m", "200 {'outcome':'Forgotten','cursor':'1-2'}\n");
    assertThat(raft("watch --map m --cursor 1-2").endsWith(1).err())
        .contains("after 1-2", "--existing");
  }

  @Test
  void a_watch_uses_only_upgraded_nodes_because_the_others_have_no_cursors() {
    nodes.on("a GET /map/m", "200 {'entries':[],'revision':4,'more':false}");
    nodes.on("a GET /watch/m", "200 {'key':'k','value':'1','revision':5}\n");
    assertThat(raft("watch --map m").endsWith(1).err()).contains("upgrade");

    nodes.on("b GET /status", nodes.status("b", UPGRADED));
    nodes.on("b GET /map/m", "200 {'entries':[],'cursor':'1-4','more':false}");
    nodes.on("b GET /watch/m", "200 {'key':'k','value':'1','cursor':'1-5'}\n");
    assertThat(raft("watch --map m --existing --count 1").done()).isEqualTo("put\tk\t1\n");
    assertThat(nodes.requests("GET /watch")).singleElement().asString().contains("cursor=1-4");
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
  void releasing_a_lock_is_retried_without_the_token_if_an_older_node_rejects_the_token() {
    nodes.on("POST /locks/l", "200 {'token':7}");
    nodes.on("DELETE /locks/l", problem(400, "Malformed", "no"), "204 ");
    assertThat(raft("lock l --ttl 1h -- test -- = --").endsWith(0).err()).isEmpty();
    assertThat(nodes.requests("DELETE"))
        .extracting(request -> request.line().endsWith("&token=7"))
        .containsExactly(true, false);
  }

  @Test
  void
      a_lock_waiter_keeps_its_queue_position_between_requests_unless_the_node_runs_an_older_release() {
    String held = problem(409, "Held", "no");
    nodes.on("POST /locks/l", held, problem(400, "Malformed", "no"), held, "200 {'token':7}");
    nodes.on("DELETE /locks/l", "204 ");
    raft("lock l --ttl 1h -- true").endsWith(0);
    assertThat(nodes.requests("POST"))
        .extracting(request -> request.line().contains("&queue=15000ms"))
        .containsExactly(true, true, false, true, false); // the last request renews the lock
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
