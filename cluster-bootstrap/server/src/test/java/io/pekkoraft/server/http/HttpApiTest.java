package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the server's responses without a socket. Other tests use real processes. */
class HttpApiTest {
  private static final int MAX_VALUE_BYTES = 1000;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static @Nullable ActorTestKit kit;

  private final OneNode node = new OneNode();

  @BeforeAll
  static void start() {
    kit = ActorTestKit.create();
  }

  @AfterAll
  static void stop() {
    kit().shutdownTestKit();
  }

  @Test
  void put_get_and_delete_work_for_keys_with_special_characters() {
    for (String key :
        List.of("plain", "with%20space", "a/b", "a%2Fb%3Fc", "pl+us", "%C3%BC", "/", "x//y")) {
      byte[] value = ("of " + key).getBytes(UTF_8);
      assertAnswer(get("/kv/" + key), 404, "no such key");
      HttpResponse put = answer(put("/kv/" + key).withEntity(value));
      assertThat(put.status().intValue()).isEqualTo(204);
      assertThat(header(put, "Raft-Index")).isEqualTo(Long.toString(node.index));
      assertAnswer(get("/kv/" + key), 200, "of " + key);
      assertAnswer(get("/kv-local/" + key), 200, "of " + key);
      assertThat(answer(delete("/kv/" + key)).status().intValue()).isEqualTo(204);
      assertAnswer(get("/kv-local/" + key), 404, "no such key on this node");
    }
  }

  @Test
  void the_why_route_is_open_to_everybody_and_the_record_route_only_to_administrators() {
    assertAnswer(get("/why"), 200, "\"summary\":\"a follows b in term ");
    assertAnswer(get("/record"), 401, "/data/a/http-token");
    assertAnswer(get("/record").addHeader(OneNode.ADMINISTRATOR), 200, "");
    node.formed = false;
    assertAnswer(get("/why"), 200, "\"role\":\"FORMING\"");
  }

  private static HttpRequest once(HttpRequest request) {
    return request.addHeader(RawHeader.create("Idempotency-Key", "order-4711"));
  }

  @Test
  void a_write_that_is_repeated_with_the_same_idempotency_key_takes_effect_once() {
    HttpResponse first = answer(once(put("/kv/k").withEntity("paid")));
    answer(put("/kv/k").withEntity("sent"));
    HttpResponse again = answer(once(put("/kv/k").withEntity("paid")));
    assertThat(again.status().intValue()).isEqualTo(204);
    assertThat(header(again, "Raft-Index")).isEqualTo(header(first, "Raft-Index"));
    assertAnswer(get("/kv/k"), 200, "sent");
    assertAnswer(once(put("/kv/k").withEntity("other")), 409, "another command");
    assertAnswer(once(delete("/kv/k")), 409, "another command");
    assertAnswer(
        put("/kv/k").addHeader(RawHeader.create("Idempotency-Key", "k".repeat(201))),
        400,
        "1 to 200 bytes");
  }

  @Test
  void a_batch_that_is_repeated_with_the_same_idempotency_key_is_written_once() {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 20; i++) {
      lines.append("{\"key\":\"k%d\",\"value\":\"%s\"}\n".formatted(i, "v".repeat(300)));
    }
    HttpRequest many = once(post("/kv")).withEntity(lines.toString());
    assertAnswer(many, 200, "{\"written\":20}");
    long index = node.index;
    assertThat(index).isGreaterThan(3);
    assertAnswer(many, 200, "{\"written\":20}");
    assertThat(node.index).isEqualTo(index);
  }

  @Test
  void the_consistency_parameter_selects_the_read_consistency() {
    answer(put("/kv/a").withEntity("v"));
    Map<String, ReadConsistency> all =
        Map.of(
            "", ReadConsistency.linearizable(),
            "?consistency=linearizable", ReadConsistency.linearizable(),
            "?consistency=lease", ReadConsistency.lease(),
            "?consistency=local", ReadConsistency.local(),
            "?consistency=at-most:500ms", ReadConsistency.atMost(Duration.ofMillis(500)),
            "?consistency=at-most:2s", ReadConsistency.atMost(Duration.ofSeconds(2)),
            "?consistency=not-before:17", ReadConsistency.notBefore(17));
    all.forEach((query, consistency) -> {
      HttpResponse read = answer(get("/kv/a" + query));
      assertThat(body(read)).isEqualTo("v");
      assertThat(header(read, "Raft-Index")).isEqualTo("1");
      assertThat(node.asked).isEqualTo(consistency);
    });
    assertThat(node.index).isEqualTo(1);
  }

  @Test
  void a_read_of_an_unapplied_index_reports_the_applied_index() {
    answer(put("/kv/a").withEntity("v"));
    node.refusal = new Outcome.TimedOut(Duration.ofSeconds(2));

    assertAnswer(
        get("/kv/a?consistency=not-before:99999"),
        504,
        "after 2000 ms this node has applied the log up to 1, not up to 99999");
  }

  @Test
  void an_unknown_consistency_is_refused_with_the_list_of_valid_values() {
    String all =
        "linearizable, lease, local, at-most:TIME (such as 500ms or 2s), or not-before:INDEX";
    for (String wrong : List.of("strong", "", "at-most:1h", "not-before:-1")) {
      assertAnswer(get("/kv/a?consistency=" + wrong), 400, all);
    }
    assertAnswer(get("/kv/a?consistency=local&x=1"), 400, "no parameter 'x'");
    assertAnswer(get("/kv/a?x"), 400, "written %3F");
    assertAnswer(put("/kv/a?consistency=local").withEntity("v"), 400, "written %3F");
    assertAnswer(get("/kv-local/a?consistency=local"), 400, "written %3F");
  }

  @Test
  void keys_are_percent_decoded_before_they_are_stored() {
    answer(put("/kv/a%2Fb%20c+d").withEntity("v"));
    assertThat(node.store.view().entries()).containsOnlyKeys("a/b c+d");
    assertThat(body(answer(get("/kv-local")))).isEqualTo("a/b c%2Bd\tdg==\n");
    assertThat(header(answer(get("/kv-local")), "Raft-Applied-Index")).isEqualTo("1");
  }

  @Test
  void a_key_that_is_not_utf_8_is_refused_and_not_mixed_up_with_another() {
    assertAnswer(put("/kv/%FF").withEntity("v"), 400, "UTF-8");
    assertAnswer(get("/kv/%FE"), 400, "UTF-8");
    assertThat(node.store.view().entries()).isEmpty();
  }

  @Test
  void key_and_value_size_limits_are_enforced() {
    assertThat(answer(put("/kv/k").withEntity(new byte[MAX_VALUE_BYTES])).status().intValue())
        .isEqualTo(204);
    assertAnswer(put("/kv/k").withEntity(new byte[MAX_VALUE_BYTES + 1]), 413, "at most 1000 bytes");
    assertAnswer(get("/kv/" + "k".repeat(513)), 400, "1 to 512 bytes");
    assertAnswer(get("/kv/"), 400, "1 to 512 bytes");
  }

  @Test
  void the_time_for_receiving_the_body_counts_against_the_request_timeout() {
    CompletableFuture<ByteString> last = new CompletableFuture<>();
    HttpRequest slow =
        put("/kv/k")
            .withEntity(
                HttpEntities.create(
                    ContentTypes.APPLICATION_OCTET_STREAM,
                    Source.single(ByteString.fromString("v"))
                        .concat(Source.completionStage(last))));
    CompletableFuture<HttpResponse> answer = handle(slow); // The request timeout starts here.
    Duration pause = Duration.ofMillis(100);
    last.completeOnTimeout(
        ByteString.fromString("w"), pause.toMillis(), TimeUnit.MILLISECONDS); // the slow client
    assertThat(answer.join().status().intValue()).isEqualTo(204);
    assertThat(node.offered).isLessThanOrEqualTo(TIMEOUT.minus(pause));
  }

  @Test
  void one_post_writes_many_keys() {
    String lines =
        """
        {"key":"text","value":"Gr\\u00f6\u00dfe\\n"}

        {"base64":"/wA=","key":"a/b c"}
        {"key":"twice","value":"first"}
        {"key":"twice","value":""}
        """;
    HttpResponse answer = answer(post("/kv").withEntity(lines));
    assertThat(body(answer)).isEqualTo("{\"written\":3}");
    assertThat(header(answer, "Raft-Index")).isEqualTo("1");
    assertAnswer(get("/kv/text"), 200, "Gr\u00f6\u00dfe\n");
    assertThat(node.store.view().entries()).containsOnlyKeys("text", "a/b c", "twice");
    assertThat(node.store.view().entries().get("a/b c")).isEqualTo(new byte[] {-1, 0});
    assertThat(node.store.view().entries().get("twice")).isEmpty();
    assertAnswer(get("/kv"), 405, "POST");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"k\"}",
        "{\"key\":\"k\",\"value\":1}",
        "{\"key\":\"k\",\"value\":null}",
        "{\"key\":\"k\",\"value\":\"v\",\"base64\":\"\"}",
        "{\"key\":\"k\",\"value\":\"v\",\"ttl\":\"1 s\"}",
        "{\"key\":\"k\",\"base64\":\"?\"}",
        "{\"key\":\"k\",\"value\":\"\\ud800\"}",
        "{\"key\":\"\",\"value\":\"v\"}",
        "{\"key\":\"k\",\"value\":\"v\"",
        "{\"key\":\"k\",\"value\":\"v\"} {}",
        "[]",
        "k=v"
      })
  void nothing_is_written_if_a_line_is_not_understood(String line) {
    String good = "{\"key\":\"good\",\"value\":\"v\"}\n";
    assertAnswer(post("/kv").withEntity(good + line + "\n" + good), 400, "line 2");
    assertThat(node.store.view().entries()).isEmpty();
  }

  @Test
  void the_error_for_missing_line_breaks_suggests_curl_data_binary() {
    String line = "{\"key\":\"k\",\"value\":\"v\"}";
    assertAnswer(post("/kv").withEntity(line + line), 400, "--data-binary");
    assertThat(body(answer(post("/kv").withEntity(line + "\n{")))).doesNotContain("curl");
  }

  @Test
  void a_batch_enforces_the_value_and_body_size_limits() {
    String line = "{\"key\":\"k\",\"value\":\"" + "v".repeat(MAX_VALUE_BYTES) + "\"}\n";
    assertThat(answer(post("/kv").withEntity(line)).status().intValue()).isEqualTo(200);
    assertAnswer(post("/kv").withEntity(line.replace("\"}", "v\"}")), 413, "max-value-bytes");
    assertAnswer(post("/kv").withEntity("\n".repeat((8 << 20) + 1)), 413, "in parts");
  }

  /** The values are so large that each needs its own command. Two of the three commands fail. */
  @Test
  void a_partly_failed_batch_reports_the_outcome_of_each_write() {
    String lines = "";
    for (String key : List.of("a", "b", "c")) {
      lines +=
          "{\"key\":\"%s\",\"value\":\"%s\"}\n".formatted(key, "v".repeat(MAX_VALUE_BYTES - 10));
    }
    HttpRequest request = post("/kv").withEntity(lines);
    Outcome refused = new Outcome.Overloaded(Duration.ofMillis(50));
    node.refusals.addAll(List.of(Optional.empty(), Optional.of(refused), Optional.of(refused)));
    assertAnswer(request, 503, "\"notWritten\":[\"b\",\"c\"]");
    assertThat(node.store.view().entries()).containsOnlyKeys("a");

    Outcome unknown = new Outcome.Indeterminate("leadership lost");
    node.refusals.addAll(List.of(Optional.of(refused), Optional.of(unknown), Optional.empty()));
    HttpResponse answer = answer(request);
    assertThat(answer.status().intValue()).isEqualTo(504);
    assertThat(body(answer))
        .contains("\"done\":\"unknown\"", "\"notWritten\":[\"a\"]", "\"unknown\":[\"b\"]")
        .contains("\"written\":1");
    assertThat(header(answer, "Raft-Index")).isEqualTo(Long.toString(node.index));

    node.refusal = refused;
    assertAnswer(request, 503, "\"done\":\"no\"");
  }

  @Test
  void a_client_that_disconnects_during_an_upload_causes_no_server_error() {
    ErrorInfo gone = new ErrorInfo("Entity stream truncation", "the connection was closed");
    HttpRequest cut =
        put("/kv/k")
            .withEntity(
                HttpEntities.create(
                    ContentTypes.APPLICATION_OCTET_STREAM,
                    Source.<ByteString>failed(new EntityStreamException(gone))));
    assertAnswer(cut, 400, "ended before its body");
  }

  @Test
  void metrics_are_served_in_the_prometheus_format() {
    assertAnswer(get("/metrics"), 200, "index 0");
    assertThat(answer(get("/metrics")).entity().getContentType().toString())
        .isEqualTo("text/plain; version=0.0.4; charset=UTF-8");
  }

  @Test
  void the_error_for_an_unknown_path_or_method_lists_the_valid_ones() {
    assertAnswer(get("/other"), 404, "/kv/KEY");
    assertAnswer(post("/kv/k"), 405, "GET, HEAD, PUT, DELETE");
    assertAnswer(delete("/status"), 405, "GET");
    assertThat(header(answer(post("/kv-local/k")), "Allow")).isEqualTo("GET, HEAD");
  }

  @Test
  void every_outcome_maps_to_an_http_status() {
    assertOutcome(new Outcome.NoLeader("two of three are down"), 503, "two of three are down");
    assertOutcome(new Outcome.NotLeader(NodeId.of("b")), 503, "the leader is b");
    assertOutcome(new Outcome.MemberFailed("disk full"), 503, "disk full");
    assertOutcome(new Outcome.Overloaded(Duration.ofMillis(1200)), 503, "Overloaded");
    assertOutcome(new Outcome.Indeterminate("leadership lost"), 504, "\"done\":\"unknown\"");
    assertOutcome(new Outcome.TimedOut(Duration.ofSeconds(2)), 504, "\"done\":\"no\"");
    assertOutcome(new Outcome.TooLarge(77), 413, "at most 77 bytes");
    assertOutcome(new Outcome.Rejected("never"), 409, "never");
    node.refusal = new Outcome.Overloaded(Duration.ofMillis(1200));
    assertThat(header(answer(get("/kv/k")), "Retry-After")).isEqualTo("2");
  }

  @Test
  void before_the_group_is_formed_responses_explain_the_delay() {
    node.formed = false;
    assertAnswer(get("/kv/k"), 503, "waiting for b");
    assertAnswer(put("/kv/k").withEntity("v"), 503, "waiting for b");
    assertAnswer(get("/status"), 200, "\"role\":\"FORMING\"");
  }

  @Test
  void the_status_names_the_leader_and_its_address() {
    assertAnswer(get("/status"), 200, "\"leader\":{\"http\":\"127.0.0.1:8082\",\"id\":\"b\"}");
    assertAnswer(get("/status"), 200, "\"reason\":\"a \\\"quoted\\\" reason\"");
    assertAnswer(get("/status"), 200, "\"removed\":false");
    node.removed = true;
    assertAnswer(get("/status"), 200, "\"removed\":true");
  }

  private static HttpRequest get(String target) {
    return request(HttpMethods.GET, target);
  }

  private static HttpRequest put(String target) {
    return request(HttpMethods.PUT, target);
  }

  private static HttpRequest post(String target) {
    return request(HttpMethods.POST, target);
  }

  private static HttpRequest delete(String target) {
    return request(HttpMethods.DELETE, target);
  }

  /**
   * Builds a request with the raw URI header that Pekko adds under {@link HttpServer}'s settings.
   */
  private static HttpRequest request(HttpMethod method, String target) {
    return HttpRequest.create(target).withMethod(method).addHeader(RawRequestURI.create(target));
  }

  private void assertOutcome(Outcome outcome, int status, String text) {
    node.refusal = outcome;
    HttpResponse response = answer(put("/kv/k").withEntity("v"));
    assertThat(response.entity().getContentType().toString())
        .startsWith("application/problem+json");
    assertAnswer(put("/kv/k").withEntity("v"), status, text);
  }

  private void assertAnswer(HttpRequest request, int status, String text) {
    HttpResponse response = answer(request);
    assertThat(body(response)).contains(text);
    assertThat(response.status().intValue()).isEqualTo(status);
  }

  private HttpResponse answer(HttpRequest request) {
    return handle(request).join();
  }

  private CompletableFuture<HttpResponse> handle(HttpRequest request) {
    HttpApi api =
        new HttpApi(
            node, Materializer.matFromSystem(kit().system()), MAX_VALUE_BYTES, TIMEOUT, true);
    return api.handle(request).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS);
  }

  private static String body(HttpResponse response) {
    HttpEntity.Strict strict =
        response
            .entity()
            .toStrict(TIMEOUT.toMillis(), Materializer.matFromSystem(kit().system()))
            .toCompletableFuture()
            .join();
    return strict.getData().utf8String();
  }

  private static String header(HttpResponse response, String name) {
    return response.getHeader(name).map(HttpHeader::value).orElse("");
  }

  private static ActorTestKit kit() {
    if (kit == null) {
      throw new IllegalStateException();
    }
    return kit;
  }
}
