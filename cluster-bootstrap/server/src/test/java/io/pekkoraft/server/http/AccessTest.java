package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.http.security.HttpProtection;
import java.io.IOException;
import java.net.InetAddress;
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

  private void assertStatus(
      HttpProtection protection, String flags, List<String> requests, int status) {
    assertStatus(InetAddress.getLoopbackAddress(), protection, flags, requests, status);
  }

  /**
   * @param status the expected HTTP status, where 200 stands for any success
   */
  private void assertStatus(
      InetAddress from,
      HttpProtection protection,
      String flags,
      List<String> requests,
      int status) {
    begin();
    node.stopped = new StoppedApplying(17, 1, "no code", "skip it");
    for (String request : requests) {
      HttpResponse answer = curl.ask("curl " + flags + " " + request, from, protection).join();
      assertThat(answer.status().isSuccess() ? 200 : answer.status().intValue())
          .as("%s %s", flags, request)
          .isEqualTo(status);
    }
  }

  private static HttpProtection withToken(Path directory) throws IOException {
    return HttpProtection.of(
        Files.writeString(directory.resolve("token"), "sesame\n"), null, null, null);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"localhost:8081", "127.0.0.1:8081", "[::1]:8081", "LOCALHOST", "node-a:80"})
  void without_a_token_local_users_may_administer(String host) {
    HttpProtection open = HttpProtection.none().withKnownNames(List.of("node-a"), List.of());
    assertStatus(open, "-H 'Host: " + host + "'", ADMINISTRATION, 200);
  }

  @Test
  void without_a_token_other_machines_read_and_write_but_do_not_administer() throws IOException {
    InetAddress other = InetAddress.getByAddress(new byte[] {10, 0, 0, 9});
    assertStatus(other, HttpProtection.none(), "", ADMINISTRATION, 403);
    assertStatus(other, HttpProtection.none(), "", WRITES, 200);
    assertStatus(other, HttpProtection.none(), "", READS, 200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-H 'X-Forwarded-For: 127.0.0.1'",
        "-H 'x-forwarded-proto: https'",
        "-H 'Forwarded: for=10.0.0.9'",
        "-H 'X-Real-IP: 10.0.0.9'",
        "-H 'Via: 1.1 proxy'",
        "-H 'Host: shop.example'",
        "-H 'Host: 127.0.0.1.example'",
        "--http1.0"
      })
  void requests_through_a_local_proxy_may_write_but_not_administer(String flags) {
    assertStatus(HttpProtection.none(), flags, ADMINISTRATION, 403);
    assertStatus(HttpProtection.none(), flags, WRITES, 200);
  }

  @Test
  void a_token_is_needed_at_the_loopback_address_too(@TempDir Path directory) throws IOException {
    HttpProtection protection = withToken(directory);
    assertStatus(protection, "", ADMINISTRATION, 401);
    assertStatus(protection, "", WRITES, 401);
    assertStatus(protection, "", READS, 200);
    assertStatus(protection, TOKEN + "-H 'X-Forwarded-For: 10.0.0.9'", ADMINISTRATION, 200);
    assertStatus(protection, TOKEN + "-H 'Origin: https://shop.example'", WRITES, 200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-H 'Origin: https://other.example'",
        "-H 'Origin: null'",
        "-H 'Origin: http://127.0.0.1:3000' -H 'Host: 127.0.0.1:8081'",
        "-H 'Origin: http://other.example:8081' -H 'Host: other.example:8081'"
      })
  void a_cross_origin_page_may_neither_write_nor_administer(String flags) {
    assertStatus(HttpProtection.none(), flags, ADMINISTRATION, 403);
    assertStatus(HttpProtection.none(), flags, WRITES, 403);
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
  void protected_reads_need_the_token_but_health_probes_do_not(@TempDir Path directory)
      throws IOException {
    HttpProtection protection = withToken(directory).withProtectedReads();
    assertStatus(protection, "", READS, 401);
    assertStatus(protection, "", List.of("/", "/kv/k", "/kv-local/../ready"), 401);
    assertStatus(protection, TOKEN, READS, 200);
    for (String probe : List.of("/ready", "/alive")) {
      HttpResponse answer =
          curl.ask("curl " + probe, InetAddress.getLoopbackAddress(), protection).join();
      assertThat(answer.status()).isEqualTo(curl.ask("curl " + probe).join().status());
    }
  }

  @Test
  void a_browser_may_send_the_token_as_a_password_for_reads_only(@TempDir Path directory)
      throws IOException {
    HttpProtection protection = withToken(directory).withProtectedReads();
    assertStatus(protection, basic("anybody:sesame"), READS, 200);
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
