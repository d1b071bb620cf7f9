package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.http.security.HttpProtection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests access control for direct requests, proxied requests and requests from web pages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class AccessTest {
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
    curl = new Curl(node, materializer);
  }

  @AfterAll
  void stop() {
    kit.shutdownTestKit();
  }

  private static final String TOKEN = "-H 'Authorization: Bearer sesame' ";
  private static final List<String> WRITES =
      List.of(
          "-X PUT -d v /kv/k",
          "-d '{\"key\":\"k\",\"value\":\"v\"}' /kv",
          "-X POST /counters/c?add=1");
  private static final List<String> READS =
      List.of(
          "/kv-local",
          "/map/m",
          "/watch/m",
          "/counters/c",
          "/locks/l",
          "/members",
          "/status",
          "/why",
          "/metrics");
  private static final List<String> ADMINISTRATION =
      List.of(
          "/backup",
          "/record",
          "-X POST /snapshot",
          "-X POST /skip?index=17&hash=1",
          "-X POST /transfer?to=b",
          "-d '{\"id\":\"d\"}' /members",
          "-X DELETE /members/d");

  /**
   * @param status the expected HTTP status, where 200 stands for any success
   */
  private void assertStatus(
      HttpProtection protection, String flags, List<String> requests, int status) {
    begin();
    node.stopped = new StoppedApplying(17, 1, "no code", "skip it");
    for (String request : requests) {
      HttpResponse answer = curl.ask("curl " + flags + " " + request, protection).join();
      assertThat(answer.status().isSuccess() ? 200 : answer.status().intValue())
          .as("%s %s", flags, request)
          .isEqualTo(status);
    }
  }

  private static HttpProtection withToken(Path directory) throws IOException {
    return HttpProtection.of(
        Files.writeString(directory.resolve("token"), "sesame\n"), null, null, null);
  }

  private HttpProtection open() {
    return node.protection().withKnownNames(List.of("Node-a", "raft.example."), List.of());
  }

  private void assertProbesAreOpen(HttpProtection protection, String flags) {
    for (String probe : List.of("/ready", "/alive", "/health")) {
      assertThat(curl.ask("curl " + flags + " " + probe, protection).join().status().intValue())
          .as(probe)
          .isIn(200, 503);
    }
  }

  @Test
  void opened_reads_need_one_of_the_node_s_own_names_and_open_nothing_else(@TempDir Path directory)
      throws IOException {
    HttpProtection protection = withToken(directory).withOpenReads();
    assertStatus(protection, "-H 'Host: localhost'", READS, 200);
    assertStatus(protection, "-H 'Host: other.example'", READS, 401);
    assertStatus(protection, "-H 'Host: localhost'", WRITES, 401);
    assertStatus(protection, "-H 'Host: localhost'", ADMINISTRATION, 401);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost:8081",
        "LOCALHOST.",
        "127.0.0.1:8081",
        "192.0.2.1",
        "[::1]:8081",
        "[fd00::1]",
        "node-a:80",
        "raft.example"
      })
  void without_credentials_the_node_s_own_names_give_reads_and_writes_but_no_administration(
      String host) {
    String flags = "-H 'Host: " + host + "'";
    assertStatus(open(), flags, READS, 200);
    assertStatus(open(), flags, WRITES, 200);
    assertStatus(open(), flags, ADMINISTRATION, 401);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"shop.example:8081", "127.0.0.1.example", "localhost.example", "x.raft.example"})
  void without_credentials_another_name_reaches_only_the_probes(String host) {
    String flags = "-H 'Host: " + host + "'";
    assertStatus(open(), flags, READS, 403);
    assertStatus(open(), flags, List.of("/", "/kv/k"), 403);
    assertStatus(open(), flags, WRITES, 403);
    assertStatus(open(), flags, ADMINISTRATION, 403);
    assertProbesAreOpen(open(), flags);
  }

  @Test
  void without_credentials_only_the_token_of_the_data_directory_administers() {
    assertStatus(open(), Curl.ADMIN + " -H 'Host: proxy.example'", ADMINISTRATION, 200);
    assertStatus(open(), TOKEN, ADMINISTRATION, 401);
    assertStatus(open(), basic("anybody:" + OneNode.ADMIN_TOKEN), ADMINISTRATION, 401);
  }

  @Test
  void a_node_that_could_not_write_its_token_has_no_administrator() {
    assertStatus(HttpProtection.none(), "", ADMINISTRATION, 403);
    assertStatus(HttpProtection.none(), "-H 'Authorization: Bearer '", ADMINISTRATION, 403);
  }

  @Test
  void with_a_token_every_request_but_the_probes_needs_it(@TempDir Path directory)
      throws IOException {
    HttpProtection protection = withToken(directory);
    assertStatus(protection, "", ADMINISTRATION, 401);
    assertStatus(protection, "", WRITES, 401);
    assertStatus(protection, "", READS, 401);
    assertStatus(protection, "", List.of("/", "/kv/k", "/kv-local/../ready"), 401);
    assertProbesAreOpen(protection, "");
    assertStatus(protection, TOKEN + "-H 'Host: proxy.example'", READS, 200);
    assertStatus(protection, TOKEN + "-H 'Host: proxy.example'", ADMINISTRATION, 200);
    assertStatus(protection, TOKEN + "-H 'Origin: https://shop.example'", WRITES, 200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-H 'Origin: https://other.example'",
        "-H 'Origin: null'",
        "-H 'Origin: http://192.0.2.1:8081' -H 'Host: 127.0.0.1:8081'",
        "-H 'Origin: http://127.0.0.1:3000' -H 'Host: 127.0.0.1:8081'",
        "-H 'Origin: http://other.example:8081' -H 'Host: other.example:8081'"
      })
  void a_cross_origin_page_may_neither_write_nor_administer(String flags) {
    assertStatus(open(), flags, ADMINISTRATION, 403);
    assertStatus(open(), flags, WRITES, 403);
    assertThat(node.index).isZero();
  }

  @Test
  void pages_of_the_same_or_an_allowed_origin_may_write() {
    HttpProtection open =
        HttpProtection.none().withKnownNames(List.of(), List.of("https://Shop.example"));
    assertStatus(open, "-H 'Origin: https://shop.example'", WRITES, 200);
    assertStatus(open, "-H 'Origin: http://localhost:8081' -H 'Host: localhost:8081'", WRITES, 200);
  }

  @Test
  void a_browser_may_send_the_token_as_a_password_for_reads_only(@TempDir Path directory)
      throws IOException {
    HttpProtection protection = withToken(directory);
    assertStatus(protection, basic("anybody:sesame") + " -H 'Host: proxy.example'", READS, 200);
    assertStatus(protection, basic("sesame:wrong"), READS, 401);
    assertStatus(protection, basic("anybody:sesame"), WRITES, 401);
    assertStatus(protection, basic("anybody:sesame"), ADMINISTRATION, 401);
  }

  private static String basic(String pair) {
    return "-H 'Authorization: Basic "
        + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8))
        + "'";
  }
}
