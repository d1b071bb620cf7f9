package io.pekkoraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.http.response.Problem;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No route may silently ignore a conditional header such as {@code If-Match}, a query parameter or
 * an idempotency key.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpSemanticsTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final Materializer materializer = Materializer.matFromSystem(kit.system());
  private OneNode node = new OneNode();
  private Curl curl = new Curl(node, materializer);

  @BeforeEach
  void begin() {
    node = new OneNode();
    List<Member> members =
        Stream.of("a", "b", "c", "d")
            .map(id -> new Member(NodeId.of(id), 1, "pekko://s@h"))
            .toList();
    node.members = new Configuration(members.subList(0, 3), members.subList(3, 4));
    node.backup = new byte[] {1};
    node.state.useVersion(node.state.newestVersion());
    curl = new Curl(node, materializer).asAdministrator();
  }

  @AfterAll
  void stop() {
    kit.shutdownTestKit();
  }

  private static List<String> writes() {
    return List.of(
        "-X PUT -d v /kv/k",
        "-X DELETE /kv/k",
        "-d '{\"key\":\"k\",\"value\":\"v\"}' /kv",
        "-X PUT -d v /map/m/k?if=0",
        "-X DELETE /map/m/k",
        "-X DELETE /kv?prefix=k",
        "-X DELETE /map/m?all=true",
        "-d '{\"put\":[{\"key\":\"k\",\"value\":\"v\"}]}' /map/m",
        "-X POST /counters/c?add=1",
        "-X POST /locks/l?owner=ann&ttl=30s",
        "-X DELETE /locks/l?owner=ann",
        "-d '{\"id\":\"d\"}' /members",
        "-X DELETE /members/d",
        "-X POST /transfer?to=b");
  }

  private static Stream<String> changes() {
    return Stream.concat(
        writes().stream(), Stream.of("-X POST /skip?index=17&hash=1", "-X POST /snapshot"));
  }

  private String header(String line, String name) {
    return curl.ask(line).join().getHeader(name).map(HttpHeader::value).orElse("");
  }

  private static String with(String request, String parameter) {
    return "curl " + request + (request.contains("?") ? "&" : "?") + parameter;
  }

  @Test
  void compare_and_swap_works_with_entity_tags() {
    String tag = header("curl -X PUT -H 'If-None-Match: *' -d one /map/m/k", "ETag");
    assertThat(tag).isEqualTo(header("curl /map/m/k", "ETag"));
    curl.type("curl -X PUT -H 'If-None-Match: *' -d lost /map/m/k  # 412");
    for (String other : List.of("\"999\"", "\"0\"", "W/\"1\"", "\"01\"", "\"a,b\"")) {
      curl.type("curl -X PUT -H 'If-Match: " + other + "' -d lost /map/m/k  # 412");
      curl.type("curl -X DELETE -H 'If-Match: " + other + "' /map/m/k  # 412");
      curl.type("curl -X PUT -H 'If-Match: " + other + "' -d lost /map/m/absent  # 412");
    }
    curl.type("curl -X PUT -H 'If-Match: \"1\"' -d lost /map/m/k?if=2  # 412");
    curl.type("curl -X PUT -H 'If-Match: *' -d lost /map/m/absent  # 412");
    curl.type("curl /map/m/k  # one");
    curl.type("curl -X PUT -H 'If-Match: " + tag + "' -d two /map/m/k");
    curl.type("curl -X PUT -H 'If-Match: " + tag + "' -d lost /map/m/k  # 412");
    curl.type("curl -X DELETE -H 'If-Match: *' /map/m/k");
    curl.type("curl /map/m/k  # 404");
  }

  @Test
  void an_entity_tag_of_another_epoch_matches_no_value_with_the_same_revision() {
    String tag = header("curl -X PUT -d before /map/m/k", "ETag");
    node.structures().clear();
    node.index = 0;
    node.epoch = 2;
    assertThat(header("curl -X PUT -d after /map/m/k", "Raft-Index")).isEqualTo("1");

    curl.type("curl -H 'If-None-Match: " + tag + "' /map/m/k  # 200 after");
    curl.type("curl -H 'If-Match: " + tag + "' /map/m/k  # 412");
    curl.type("curl -X PUT -H 'If-Match: " + tag + "' -d lost /map/m/k  # 412");
    curl.type("curl -X DELETE -H 'If-Match: " + tag + "' /map/m/k  # 412");
    String present = header("curl /map/m/k", "ETag");
    curl.type("curl -H 'If-None-Match: W/" + present + "' /map/m/k  # 304");
    curl.type("curl -X PUT -H 'If-Match: " + present + "' -d two /map/m/k  # 204");
  }

  @Test
  void a_revision_in_quotes_serves_as_a_tag_until_the_group_is_restored() {
    curl.type("curl -X PUT -d one /map/m/k");
    curl.type("curl -X PUT -H 'If-Match: \"1\"' -d two /map/m/k  # 204");

    node.term = GroupIdentity.TERMS + 1;

    curl.type("curl -X PUT -H 'If-Match: \"2\"' -d lost /map/m/k  # 412");
    curl.type("curl -H 'If-None-Match: \"2\"' /map/m/k  # 200 two");
  }

  @Test
  void a_revision_from_before_a_restore_matches_no_value_with_the_same_revision() {
    String before = header("curl -X PUT -d before /map/m/k", "Raft-Epoch");
    node.structures().clear();
    node.index = 0;
    node.epoch = 42;
    node.term = GroupIdentity.TERMS + 1;
    curl.type("curl -X PUT -d after /map/m/k?if=0  # 204");
    String step = "curl -d '{\"if\":[{\"key\":\"k\",\"revision\":1}],\"remove\":[\"k\"]}' /map/m";

    for (String write :
        List.of("curl -X PUT -d lost /map/m/k?if=1", "curl -X DELETE /map/m/k?if=1", step)) {
      curl.type(write + "  # add epoch=2a");
      curl.type(write + (write.equals(step) ? "?" : "&") + "epoch=" + before + "  # 412");
    }

    curl.type("curl /map/m/k  # 200 after");
    assertThat(header("curl /map/m", "Raft-Epoch")).isEqualTo("2a");
    curl.type(step + "?epoch=2a  # 200");
  }

  @Test
  void a_read_honours_if_match_and_if_none_match() {
    curl.type("curl -X PUT -d one /map/m/k");
    curl.type("curl -H 'If-None-Match: \"7\", W/\"1\"' /map/m/k  # 304");
    curl.type("curl -H 'If-None-Match: \"7\"' /map/m/k  # 200 one");
    curl.type("curl -H 'If-Match: \"7\"' -H 'If-Match: \"1\"' /map/m/k  # 200 one");
    curl.type("curl -H 'If-Match: W/\"1\"' /map/m/k  # 412");
    curl.type("curl -H 'If-None-Match: *' /map/m/absent  # 404");
    curl.type("curl -H 'If-Match: \"1\"' /kv-local  # there is no ETag here");
    curl.type("curl -H 'If-None-Match: *' /watch/m  # 304");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"If-Match: 1", "If-Match: ", "If-Match: \"1\", \"2\"", "If-None-Match: \"1\""})
  void a_condition_that_cannot_be_checked_is_refused(String condition) {
    curl.type("curl -X PUT -H '" + condition + "' -d v /map/m/k  # \"Malformed\"");
    assertThat(node.index).isZero();
  }

  @ParameterizedTest
  @MethodSource("changes")
  void a_write_is_refused_if_a_parameter_or_a_header_or_its_body_would_be_ignored(String request) {
    Configuration before = node.members;
    curl.type(with(request, "dry-run=1") + "  # no parameter 'dry-run'");
    for (String header : List.of("Content-Range", "If-Unmodified-Since", "If-Range")) {
      curl.type("curl -H '" + header + ": x' " + request + "  # " + header + " is not supported");
    }
    curl.type("curl -H 'Content-Encoding: gzip' " + request + "  # 415");
    if (!request.contains("/map/m/k")) {
      curl.type("curl -H 'If-Match: \"9\"' " + request + "  # only at /map/MAP/KEY");
      curl.type("curl -H 'If-None-Match: *' " + request + "  # only at /map/MAP/KEY");
    }
    if (!request.contains("-d ")) {
      curl.type("curl -d to=c " + request + "  # takes no body");
    }
    assertThat(node.index).isZero();
    assertThat(node.members).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/kv/k",
        "/kv-local",
        "/kv-local/k",
        "/map/m",
        "/map/m/k",
        "/watch/m",
        "/counters/c",
        "/locks/l",
        "/members",
        "/backup",
        "/record"
      })
  void a_read_refuses_unknown_parameters_and_is_not_cached(String path) {
    curl.type(with(path, "limit=1") + "  # no parameter 'limit'");
    assertThat(header("curl " + path, "Cache-Control")).isEqualTo("no-store");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/status", "/why", "/metrics", "/ready", "/alive"})
  void a_monitoring_route_names_the_parameters_that_it_ignores(String path) {
    curl.type(with(path, "_=17"));
    assertThat(header(with(path, "_=17&a%0Ab"), "Raft-Ignored-Parameters")).isEqualTo("_, a%0Ab");
  }

  @Test
  void repeated_and_invalid_parameters_are_refused() {
    curl.type("curl -X PUT -d v /map/m/k?if=0&if=1  # more than once");
    curl.type("curl /map/m/k?consistency=  # 400");
    curl.type("curl /map/m?prefix=%FF  # must be UTF-8");
    curl.type("curl /backup?consistency=locale  # linearizable or local");
    curl.type("curl -X PUT -d v /kv/k?ttl=1s  # /map/MAP/KEY");
    curl.type("curl /kv/k?consistency=at-most%3A1s  # no such key");
    curl.type("curl -d {} /counters/c?add=1  # {\"value\":1}");
    curl.type("curl -X PUT /members  # GET, HEAD, POST");
    curl.type("curl -X POST /members/c  # allowed here: DELETE");
  }

  @Test
  void a_stopping_node_tells_the_client_when_to_retry() {
    assertThat(Problem.stopping().getHeader("Retry-After")).isPresent();
  }

  @ParameterizedTest
  @MethodSource("writes")
  void a_retry_at_another_node_gets_the_first_answer_and_changes_nothing(String request) {
    String keyed = "curl -H 'Idempotency-Key: k' " + request;
    Configuration before = node.members;
    HttpResponse first = curl.ask(keyed).join();
    assertThat(first.status().isSuccess()).isTrue();
    curl.type("curl -X PUT -d later /kv/k");
    curl.type("curl -X PUT -d later /map/m/k");
    node.members = before;

    HttpResponse retry = new Curl(node, materializer).asAdministrator().ask(keyed).join();
    assertThat(retry.status()).isEqualTo(first.status());
    assertThat(retry.getHeaders()).containsExactlyInAnyOrderElementsOf(first.getHeaders());
    assertThat(curl.begin(retry)).isEqualTo(curl.begin(first));
    curl.type("curl /kv/k  # later");
    curl.type("curl /map/m/k  # later");
    assertThat(node.members).isEqualTo(before);
  }

  @Test
  void a_retried_skip_gets_its_first_answer_after_the_group_has_resumed() {
    String skip = "curl -H 'Idempotency-Key: k' -X POST /skip?index=17&hash=1";
    node.stopped = new StoppedApplying(17, 1, "no code", "skip it");
    String first = curl.type(skip);
    node.stopped = null;
    assertThat(curl.type(skip)).isEqualTo(first);
    curl.type("curl -H 'Idempotency-Key: k' -X DELETE /members/d  # used for another request");
    node.elapse(Duration.ofMinutes(10));
    curl.type(skip + "  # another chain hash");
  }

  /** Returns a batch request whose values are so large that each needs its own command. */
  private static String batch(String... keys) {
    return Stream.of(keys)
        .map(key -> "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(key, "v".repeat(900)))
        .collect(Collectors.joining("\n", "curl -H 'Idempotency-Key: k' -d '", "' /kv"));
  }

  @Test
  void a_batch_with_the_idempotency_key_of_another_request_writes_nothing() {
    curl.type("curl -H 'Idempotency-Key: k' -X PUT -d v /kv/first");
    curl.type(batch("a", "b") + "  # 409 ");
    assertThat(node.store.view().entries()).containsOnlyKeys("first");
  }

  @Test
  void a_reused_idempotency_key_is_detected_even_if_the_batches_begin_alike() {
    String first = curl.type(batch("a", "b"));
    curl.type(batch("a", "b", "c") + "  # 409 ");
    curl.type(batch("a", "c") + "  # 409 ");
    assertThat(node.store.view().entries()).containsOnlyKeys("a", "b");
    assertThat(curl.type(batch("a", "b"))).isEqualTo(first);
  }

  @Test
  void a_request_is_refused_if_its_idempotency_key_cannot_be_honoured() {
    curl.type("curl -H 'Idempotency-Key: k' -X POST /snapshot  # takes no Idempotency-Key");
    curl.type("curl -H 'Idempotency-Key: k' -H 'Idempotency-Key: l' -X DELETE /kv/k  # 400");
    node.cutOff = new Outcome.NoLeader("two of three are down");
    curl.type("curl -H 'Idempotency-Key: k' -X DELETE /members/d  # NoLeader");
    assertThat(node.members.member(NodeId.of("d"))).isNotNull();
  }
}
