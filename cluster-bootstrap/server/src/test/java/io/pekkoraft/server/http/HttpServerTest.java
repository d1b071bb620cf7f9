package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.admin.files.AdminToken;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.cli.admin.Admin;
import io.pekkoraft.cli.admin.HttpAdmin;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.load.LoadCommand;
import io.pekkoraft.cli.load.Loader;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.Waiting;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the HTTP server over real sockets, mostly with raw requests. */
@Tag("slow")
class HttpServerTest {
  private final OneNode node = new OneNode();
  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "http");
  private int port;

  @TempDir Path data;

  @BeforeEach
  void serve() throws IOException {
    port = FreePorts.take();
    node.adminToken =
        AdminToken.write(data, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    serve(node, system, Duration.ofSeconds(30), port);
  }

  private int serve(ActorSystem<Void> by, Duration timeout) {
    return serve(node, by, timeout);
  }

  private static int serve(OneNode served, ActorSystem<Void> by, Duration timeout) {
    return serve(served, by, timeout, 0);
  }

  private static int serve(OneNode served, ActorSystem<Void> by, Duration timeout, int port) {
    HttpApi api = new HttpApi(served, Materializer.matFromSystem(by), 1000, timeout, true);
    return HttpServer.bind(by, api, served.protection(), "127.0.0.1", port)
        .toCompletableFuture()
        .join()
        .localAddress()
        .getPort();
  }

  @AfterEach
  void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void dot_segments_in_a_key_are_not_normalized() throws IOException {
    assertThat(ask("PUT /kv/b", "the first")).startsWith("HTTP/1.1 204");
    for (String path : List.of("a/../b", "a/%2E%2E/b", "..", ".", "%2e%2E/kv/b", "./b", "//b")) {
      assertThat(ask("PUT /kv/" + path, path)).as(path).startsWith("HTTP/1.1 204");
      assertThat(ask("GET /kv/" + path, "")).as(path).endsWith("\r\n\r\n" + path);
    }
    assertThat(ask("DELETE /kv/x/../b", "")).startsWith("HTTP/1.1 204");
    assertThat(ask("GET /kv/b", "")).endsWith("the first");
    assertThat(node.store.view().entries())
        .containsOnlyKeys("b", "a/../b", "..", ".", "../kv/b", "./b", "//b");
  }

  @Test
  void a_request_whose_length_is_ambiguous_gets_400_and_stores_nothing() throws IOException {
    String chunked = "Transfer-Encoding: chunked\r\n\r\n";
    assertThat(
            List.of(
                chunked + "1 0\r\n" + "x".repeat(16) + "\r\n0\r\n\r\n",
                "Transfer-Encoding: \"chunked\"\r\nContent-Length: 5\r\n\r\nhello",
                "Content-Length: 18446744073709551621\r\n\r\nhello")) // 2^64 + 5
        .allSatisfy(framing -> assertThat(put(framing)).startsWith("HTTP/1.1 400"));
    assertThat(node.store.view().entries()).isEmpty();
    assertThat(put(chunked + "5\r\nhello\r\n0\r\n\r\n")).startsWith("HTTP/1.1 204");
  }

  /** Sends a write that ends with the given headers and body, and returns the status line. */
  private String put(String framing) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String head = "PUT /kv/key HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
      socket.getOutputStream().write((head + framing).getBytes(UTF_8));
      return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8);
    }
  }

  @Test
  void the_suggested_skip_command_names_a_host_at_which_the_node_listens() throws IOException {
    node.stopped = new StoppedApplying(17, -2, "no code", "skip it");
    Map<String, String> named =
        Map.of(
            "10.0.0.1", "10.0.0.1",
            "fd00::1", "[fd00::1]",
            "[fd00::1]", "[fd00::1]",
            "0.0.0.0", "127.0.0.1",
            "::", "127.0.0.1");
    for (Map.Entry<String, String> host : named.entrySet()) {
      node.httpHost = host.getKey();
      assertThat(ask("GET /status", "")).contains(" 'http://" + host.getValue() + ":");
    }
  }

  @Test
  void the_status_suggests_a_working_request_to_skip_a_poisoned_command() throws IOException {
    node.stopped = new StoppedApplying(17, -2, "no code", "skip it");
    String status = ask("GET /status", "");
    assertThat(status)
        .contains(
            "\"cause\":\"no code\"",
            "curl -X POST -H \\\"Authorization: Bearer $(cat '%s')\\\" 'http://127.0.0.1:"
                .formatted(node.adminToken.file()));
    String typed =
        status.substring(status.indexOf("/skip?"), status.indexOf("'\"", status.indexOf("/skip?")));
    assertThat(typed).isEqualTo("/skip?index=17&hash=fffffffffffffffe");
    assertThat(administer("POST " + typed)).startsWith("HTTP/1.1 200").contains("\"skipped\":17");
    assertThat(administer("POST /skip?index=17&hash=1")).startsWith("HTTP/1.1 409");
    assertThat(administer("POST /skip?index=17")).startsWith("HTTP/1.1 400").contains("hash=HASH");
    assertThat(ask("GET " + typed, "")).startsWith("HTTP/1.1 405");
  }

  @Test
  void the_status_reports_the_process_id() throws IOException {
    assertThat(new NodeClient("127.0.0.1:" + port).status().orElseThrow().pid())
        .isEqualTo(ProcessHandle.current().pid());
  }

  @Test
  void a_snapshot_needs_post_and_a_backup_needs_get() throws IOException {
    assertThat(administer("POST /snapshot")).contains("{\"index\":0}");
    assertThat(ask("GET /snapshot", "")).startsWith("HTTP/1.1 405");
    assertThat(ask("POST /backup", "")).startsWith("HTTP/1.1 405");
  }

  @Test
  void a_backup_file_is_created_only_if_the_download_is_complete(@TempDir Path directory)
      throws IOException {
    Admin admin = new HttpAdmin(new NodeClient("127.0.0.1:" + port));
    AtomicLong received = new AtomicLong();
    Path file = directory.resolve("kv.backup");
    assertThatThrownBy(() -> admin.backup(file, false, received))
        .hasMessage("no snapshot: the disk is full");

    byte[] state = new byte[200_000];
    GroupIdentity group = new GroupIdentity("demo", "kv", 1);
    String hash = HexFormat.of().formatHex(sha256(state));
    BackupHeader header =
        new BackupHeader(group, new LogPosition(1, 7), 1, Instant.EPOCH, state.length, hash);
    byte[] whole = BackupFile.of(header, new ByteArrayInputStream(state)).readAllBytes();
    node.backup = Arrays.copyOf(whole, whole.length - 1);
    assertThatThrownBy(() -> admin.backup(file, false, received))
        .hasMessageContaining("is cut off");
    assertThat(file).doesNotExist();

    node.backup = whole;
    assertThat(admin.backup(file, false, received).last().index()).isEqualTo(7L);
    assertThat(Files.readAllBytes(file)).isEqualTo(whole);
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void keys_with_special_characters_are_stored_and_listed_correctly() throws IOException {
    ask("PUT /kv/two%20words%2B1", "v");
    ask("PUT /kv/50%25", "v");
    ask("PUT /kv/Gr%C3%B6%C3%9Fe", "v");
    ask("PUT /kv/%F0%9F%99%82", "v");
    ask("PUT /kv/%EF%BF%BD", "v");
    ask("PUT /kv/line%0Abreak%09tab%00", "v");
    ask("PUT http://localhost/kv/whole%20address", "v");
    assertThat(node.store.view().entries())
        .containsOnlyKeys(
            "two words+1", "50%", "Größe", "🙂", "\uFFFD", "line\nbreak\ttab\0", "whole address");
    assertThat(ask("GET /kv-local", ""))
        .contains("two words%2B1\tdg==\n", "50%25\t", "Größe\t", "🙂\t", "line%0Abreak%09tab%00\t");
  }

  @Test
  void an_unencoded_non_ascii_character_is_refused_with_advice_on_percent_encoding()
      throws IOException {
    assertThat(ask("PUT /kv/a|{b}", "v")).startsWith("HTTP/1.1 204");
    assertThat(node.store.view().entries()).containsOnlyKeys("a|{b}");
    assertThat(ask("PUT /kv/für", "v")).startsWith("HTTP/1.1 400").contains("%C3%BC for ü");
  }

  @Test
  void a_key_with_an_unencoded_question_mark_is_refused_and_not_truncated() throws IOException {
    assertThat(ask("PUT /kv/why?", "v")).startsWith("HTTP/1.1 400").contains("%3F");
    assertThat(ask("PUT /kv/why%3F", "v")).startsWith("HTTP/1.1 204");
    assertThat(ask("GET /status?now", "")).startsWith("HTTP/1.1 200");
    assertThat(node.store.view().entries()).containsOnlyKeys("why?");
  }

  @Test
  void the_longest_key_of_a_map_fits_into_a_url() throws IOException {
    String key = "%E4%B8%AD".repeat(340);
    assertThat(ask("PUT /map/m/" + key, "v")).startsWith("HTTP/1.1 204");
    assertThat(ask("GET /map/m?prefix=" + key + "&after=" + key, "")).startsWith("HTTP/1.1 200");
    assertThat(ask("GET /map/m/" + key + " HTTP/1.1\r\nIf-None-Match: \"1\"", ""))
        .startsWith("HTTP/1.1 304")
        .contains("ETag: \"1-1\"");
  }

  @Test
  void parser_errors_are_returned_as_problem_json() throws IOException {
    assertRefused(ask("PUT /kv/%zz", "v"), 400);
    assertRefused(ask("PUT /kv/" + "k".repeat(11_000), "v"), 414);
    assertRefused(ask("GET /kv/k HTTP/1.1\r\nX: " + "x".repeat(10_000), ""), 431);
    assertRefused(ask("JUMP /kv/k", ""), 501);
  }

  @Test
  void the_error_for_an_oversized_body_names_the_limit_and_its_setting() throws IOException {
    for (int bytes : List.of(1001, 9 << 20, 20 << 20)) {
      String answer = ask("PUT /kv/k", "v".repeat(bytes));
      assertRefused(answer, 413);
      assertThat(answer).contains("at most 1000 bytes", "pekko-raft.node.max-value-bytes");
    }
    assertThat(ask("PUT /kv/k HTTP/1.1\r\nExpect: 100-continue", "v".repeat(1001)))
        .startsWith("HTTP/1.1 413");
  }

  private static void assertRefused(String answer, int status) {
    assertThat(answer)
        .startsWith("HTTP/1.1 " + status)
        .contains("application/problem+json", "\"done\":\"no\"");
  }

  @Test
  void a_head_request_is_answered_like_a_get_request_but_without_a_body() throws IOException {
    ask("PUT /kv/k", "value");
    for (String path :
        List.of("/kv/k", "/kv-local/k", "/kv-local", "/status", "/ready", "/alive")) {
      assertThat(ask("HEAD " + path, "")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");
    }
    assertThat(ask("HEAD /kv/none", "")).startsWith("HTTP/1.1 404").endsWith("\r\n\r\n");
  }

  @Test
  void a_probe_says_by_its_status_code_whether_the_node_serves() throws IOException {
    assertThat(ask("GET /ready", "")).startsWith("HTTP/1.1 200");
    node.leader = null;
    assertThat(ask("GET /ready", "")).startsWith("HTTP/1.1 503").contains("NotReady");
    assertThat(ask("GET /alive", "")).startsWith("HTTP/1.1 200");
    node.role = RaftStatus.Role.FAILED;
    assertThat(ask("GET /ready", "")).startsWith("HTTP/1.1 503");
    assertThat(ask("GET /alive", "")).startsWith("HTTP/1.1 503").contains("quoted");
    assertThat(ask("GET /status", "")).startsWith("HTTP/1.1 200");
    node.formed = false;
    assertThat(ask("GET /ready", "")).startsWith("HTTP/1.1 503").contains("waiting for b");
    assertThat(ask("GET /alive", "")).startsWith("HTTP/1.1 200");
  }

  @Test
  void a_write_that_is_pending_at_shutdown_gets_an_unknown_outcome() {
    node.silent = true;
    CompletableFuture<String> put = CompletableFuture.supplyAsync(() -> asked("PUT /kv/k", "v"));
    Waiting.await("the write is proposed").until(() -> !node.offered.isZero());
    CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
    assertThat(put.join())
        .startsWith("HTTP/1.1 504")
        .contains("this node is stopping", "\"done\":\"unknown\"");
  }

  @Test
  void load_skips_a_byte_order_mark_and_blank_lines_and_warns_about_whitespace_in_keys(
      @TempDir Path data) throws Exception {
    node.leader = NodeId.of("a"); // the tool looks for the leader, and there is no other node
    node.leaderHttp = "127.0.0.1:" + port;
    node.role = RaftStatus.Role.LEADER;
    Path file = Files.writeString(data.resolve("keys.txt"), "\uFEFFfirst\r\nsecond \r\n  \r\n");
    Files.writeString(
        data.resolve("cluster.conf"),
        "pekko-raft.node.members = [{ id = a, host = \"127.0.0.1\", port = 1, http-port = %d }]"
            .formatted(port));
    String said = Program.java(LoadCommand.class).with("--data", data, "--file", file).output();
    assertThat(said).contains("1 lines are skipped: empty", "1 keys begin or end with a blank");
    assertThat(node.store.view().entries()).containsOnlyKeys("first", "second ");
  }

  /**
   * The server socket's accept backlog must hold all 1,000 clients. If it overflowed, a client
   * would spend seconds retrying.
   */
  @Test
  void all_clients_of_a_dead_node_can_connect_to_another_node_at_once() throws IOException {
    List<Socket> clients = new ArrayList<>();
    ActorSystem<Void> other = withLimit(1024);
    try {
      assertThat(connect(clients, serve(other, Duration.ofSeconds(30)), 1000)).hasSize(1000);
    } finally {
      end(other, clients);
    }
  }

  @Test
  void only_health_probes_and_status_requests_are_served_when_all_connections_are_busy()
      throws IOException {
    List<Socket> clients = new ArrayList<>();
    ActorSystem<Void> small = withLimit(2);
    try {
      port = serve(small, Duration.ofMinutes(1));
      for (int i = 0; i < 2; i++) {
        assertThat(begin(clients, "GET /watch/m")).isEqualTo("HTTP/1.1 200");
      }
      connect(clients, port, 2 * ConnectionSlots.BEYOND + 20);
      for (String probe : List.of("/alive", "/ready", "/status")) {
        assertThat(awaitAnswer("GET " + probe, "HTTP/1.1 ")).startsWith("HTTP/1.1 200");
      }
      assertThat(ask("PUT /kv/k", "v")).startsWith("HTTP/1.1 503").contains("\r\nRetry-After: ");
    } finally {
      end(small, clients);
    }
  }

  @Test
  void watches_idle_clients_and_unfinished_headers_leave_room_for_requests() throws IOException {
    List<Socket> clients = new ArrayList<>();
    ActorSystem<Void> small = withLimit(8);
    try {
      port = serve(small, Duration.ofMinutes(1));
      for (int i = 0; i < 6; i++) {
        assertThat(begin(clients, "GET /watch/m")).isEqualTo("HTTP/1.1 200");
      }
      assertThat(begin(clients, "GET /watch/m")).isEqualTo("HTTP/1.1 503");
      assertThat(begin(clients, "GET /alive")).isEqualTo("HTTP/1.1 200");
      for (int i = 0; i < ConnectionSlots.BEYOND; i++) {
        connect(clients, port, 3);
        byte[] unfinished = "GET /kv/k HTTP/1.1\r\nX: ".getBytes(UTF_8);
        clients.get(clients.size() - 1).getOutputStream().write(unfinished);
      }
      awaitAnswer("GET /alive", "HTTP/1.1 200");
      awaitAnswer("GET /kv/k", "HTTP/1.1 404");
      awaitAnswer("DELETE /kv/k", "HTTP/1.1 204");
      awaitAnswer("PUT /map/m/seen", "HTTP/1.1 204");
      for (Socket watch : clients.subList(0, 6)) {
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(watch.getInputStream(), UTF_8));
        assertThat(lines.lines().anyMatch(line -> line.contains("\"seen\""))).isTrue();
      }
    } finally {
      end(small, clients);
    }
  }

  /** Sends a request on a connection that stays open, and returns the start of the answer. */
  private String begin(List<Socket> clients, String line) throws IOException {
    Socket client = connect(clients, port, 1).get(clients.size() - 1);
    client.getOutputStream().write((line + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(UTF_8));
    return new String(client.getInputStream().readNBytes(12), UTF_8);
  }

  /**
   * Repeats a request until its answer begins with {@code start}. It gives up before idle
   * connections would time out.
   */
  private String awaitAnswer(String line, String start) {
    return Waiting.await(line)
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(50))
        .until(() -> asked(line, ""), answer -> answer.startsWith(start));
  }

  private static ActorSystem<Void> withLimit(int connections) {
    return ActorSystem.create(
        Behaviors.empty(),
        "other",
        ConfigFactory.parseString("pekko.http.server.max-connections = " + connections)
            .withFallback(
                ConfigFactory.parseResources("pekko-raft-node.conf").withOnlyPath("pekko.http"))
            .withFallback(ConfigFactory.load()));
  }

  private static List<Socket> connect(List<Socket> clients, int port, int count)
      throws IOException {
    for (int i = 0; i < count; i++) {
      Socket client = new Socket();
      clients.add(client);
      client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 10_000);
    }
    return clients;
  }

  private static void end(ActorSystem<Void> system, List<Socket> clients) throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void the_loader_retries_at_another_node_after_a_request_timeout() throws Exception {
    NodeClient tooBusy = new NodeClient("127.0.0.1:" + serve(system, Duration.ofNanos(1)));
    assertThat(tooBusy.put("k", new byte[1]).join().statusCode()).isEqualTo(408);
    Loader loader = new Loader(List.of(tooBusy, new NodeClient("127.0.0.1:" + port)), 1);
    loader.load(Map.of("k", new byte[1]));
    assertThat(loader.acknowledged()).isEqualTo(1);
    assertThat(node.store.view().entries()).containsOnlyKeys("k");
  }

  @Test
  void the_loader_spreads_its_writes_over_the_nodes_and_avoids_a_node_that_refuses()
      throws Exception {
    OneNode other = new OneNode();
    int otherPort = serve(other, system, Duration.ofSeconds(30));
    Loader loader =
        new Loader(
            List.of(new NodeClient("127.0.0.1:" + port), new NodeClient("127.0.0.1:" + otherPort)),
            1);
    loader.load(Map.of("1", new byte[0], "2", new byte[0], "3", new byte[0], "4", new byte[0]));
    assertThat(node.index).isEqualTo(2);
    assertThat(other.index).isEqualTo(2);

    other.refusal = new Outcome.NoLeader("it looks for one");
    loader.load(Map.of("5", new byte[0], "6", new byte[0]));
    assertThat(node.index).isEqualTo(4);
    assertThat(loader.retries()).isPositive();
  }

  /** The values are so large that each needs its own command. The second command is refused. */
  @Test
  void the_loader_retries_only_the_unwritten_keys() throws Exception {
    Outcome refused = new Outcome.Overloaded(Duration.ofMillis(50));
    node.refusals.addAll(List.of(Optional.empty(), Optional.of(refused)));
    Loader loader = new Loader(List.of(new NodeClient("127.0.0.1:" + port)), 16);
    loader.load(Map.of("a", new byte[900], "b", new byte[900]));
    assertThat(loader.acknowledged()).isEqualTo(2);
    assertThat(loader.retries()).isEqualTo(1);
    assertThat(loader.lastIndex()).isEqualTo(2);
    assertThat(node.store.view().entries()).containsOnlyKeys("a", "b");
  }

  private String asked(String line, String body) {
    try {
      return ask(line, body);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private String administer(String line) throws IOException {
    return ask(line + " HTTP/1.1\r\nAuthorization: Bearer " + node.adminToken.value(), "");
  }

  /**
   * Sends a raw request, without a client library's normalization, and reads the whole response.
   */
  private String ask(String line, String body) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return ask(socket, line, body);
    }
  }

  private static String ask(Socket socket, String line, String body) throws IOException {
    String first = line.contains(" HTTP/") ? line : line + " HTTP/1.1";
    String head = first + "\r\nHost: localhost\r\nConnection: close\r\nContent-Length: ";
    byte[] bytes = body.getBytes(UTF_8);
    socket.getOutputStream().write((head + bytes.length + "\r\n\r\n" + body).getBytes(UTF_8));
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }
}
