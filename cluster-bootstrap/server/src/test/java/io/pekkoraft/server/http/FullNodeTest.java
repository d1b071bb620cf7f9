package io.pekkoraft.server.http;

import static io.pekkoraft.message.KeyRoom.FIRST_LIMIT_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.server.http.limits.HeapShares;
import io.pekkoraft.server.http.limits.KeySettings;
import io.pekkoraft.server.http.limits.MemoryBudget;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.limits.Usage.Resource;
import io.pekkoraft.server.http.request.Bodies;
import io.pekkoraft.server.http.response.ConnectionDroppedException;
import io.pekkoraft.server.http.security.HttpProtection;
import io.pekkoraft.server.kv.ServerState;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.StructuresUsage;
import io.pekkoraft.testing.Waiting;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the responses of a node whose store or buffers are full. In these tests, the store and the
 * buffers are each limited to 4 MiB.
 */
@Timeout(120)
@Tag("slow")
class FullNodeTest {
  private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "full");
  private static final String LARGE = "x".repeat(200_000);

  private final OneNode node = new OneNode();
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger dropped = new AtomicInteger();
  private final HttpApi api;

  FullNodeTest() {
    node.limits = new NodeLimits(node.state, new HeapShares(32 << 20), nanos::get);
    node.state.useVersion(3);
    api =
        new HttpApi(
            node, Materializer.matFromSystem(SYSTEM), 1 << 20, Duration.ofSeconds(60), true);
  }

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  @Test
  void deep_wide_and_long_json_is_refused_on_every_route() {
    String deep = "{\"put\":" + "[".repeat(2000) + "]".repeat(2000) + "}";
    for (String path : List.of("/kv", "/map/m", "/members")) {
      assertThat(ask("POST " + path, deep)).startsWith("400").contains("nested", "\"done\":\"no\"");
      assertThat(ask("POST " + path, "[".repeat(2000))).startsWith("400").contains("an array");
    }
    assertThat(ask("POST /kv", "[{}]")).contains("one object on each line");
    assertThat(ask("POST /kv", "{\"key\":\"a\",\"key\":\"b\"}")).contains("twice");
    assertThat(ask("POST /map/m", "{\"put\":[" + "{},".repeat(20_000) + "{}]}"))
        .contains("more than 10000 values");
    assertThat(ask("POST /kv", "{\"key\":\"a\",\"value\":\"" + LARGE.repeat(8) + "\"}"))
        .startsWith("413");
    assertThat(ask("POST /kv", "{\"key\":\"a\",\"value\":\"\"}\n".repeat(50_000)))
        .startsWith("413")
        .contains("in parts");
    assertThat(node.index).isZero();
    assertThat(usage(Resource.BUFFERS).used()).isZero();
  }

  @Test
  void a_full_store_refuses_only_the_writes_that_would_make_it_grow() {
    ask("PUT /kv/old", "value");
    ask("POST /counters/old?add=1", "");
    ask("POST /locks/job?owner=ann&ttl=10m", "");
    fill("/map/files/");

    for (String write : List.of("PUT /kv/new", "PUT /map/m/new", "PUT /kv/old")) {
      assertThat(ask(write, "a longer value")).startsWith("503").contains("store is full");
    }
    for (String write : List.of("POST /counters/new?add=1", "POST /locks/job?owner=bob&ttl=1s")) {
      assertThat(ask(write, "")).startsWith("503").contains("store is full", "\"done\":\"no\"");
    }
    assertThat(ask("POST /kv", "{\"key\":\"new\",\"value\":\"\"}")).startsWith("503");
    assertThat(usage(Resource.STORE).refusals()).isEqualTo(7);

    assertThat(ask("PUT /kv/old", "other")).startsWith("204");
    assertThat(ask("GET /map/files/0", "")).isEqualTo("200 " + LARGE);
    for (String request :
        List.of(
            "GET /map/files?prefix=10",
            "POST /counters/old?add=1",
            "POST /locks/job?owner=ann&ttl=10m",
            "GET /locks/job",
            "DELETE /locks/job?owner=ann",
            "DELETE /kv/old")) {
      assertThat(ask(request, "")).as(request).startsWith("20");
      assertThat(usage(Resource.STORE).isFull()).isTrue();
    }
    assertThat(ask("POST /map/files", "{\"remove\":[\"1\",\"2\"]}")).startsWith("200");
    assertThat(ask("PUT /kv/new", "value")).startsWith("204");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT /kv/%d", "PUT /map/m/%d", "POST /kv"})
  void writes_at_a_lagging_node_do_not_overfill_the_store(String line) {
    ServerState leader = new ServerState();
    node.leaderAhead = leader;
    String last = "";
    for (int i = 0; i < 50; i++) {
      String body = "{\"key\":\"" + i + "\",\"value\":\"" + LARGE + "\"}";
      last = ask(line.replace("%d", Integer.toString(i)), body);
    }
    long limit = usage(Resource.STORE).limit();
    assertThat(leader.bytes()).isBetween(limit, limit + (1 << 20) + LARGE.length());
    assertThat(last).startsWith("503").contains("store is full");
  }

  @Test
  void a_node_that_cannot_catch_up_refuses_new_data_but_accepts_deletions() {
    ServerState leader = new ServerState();
    node.leaderAhead = leader;
    node.cutOff = new Outcome.TimedOut(Duration.ofSeconds(1));
    for (String path : List.of("/kv/", "/map/m/")) {
      for (int i = 0; i < 5; i++) {
        assertThat(ask("PUT " + path + i, LARGE)).startsWith("204");
      }
      long index = node.index;
      assertThat(ask("PUT " + path + "more", LARGE)).startsWith("504").contains("\"done\":\"no\"");
      assertThat(node.index).isEqualTo(index);
      assertThat(ask("DELETE " + path + 0, "")).startsWith("204");
    }
    node.cutOff = null;
    assertThat(ask("PUT /kv/more", LARGE)).startsWith("204");
    node.asked = null;
    assertThat(ask("PUT /kv/next", LARGE)).startsWith("204");
    assertThat(node.asked)
        .as("the node has caught up once, so the next write needs no read")
        .isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a lagging node", "a full store", "a full table of keys"})
  void the_writes_of_other_clients_do_not_hold_up_the_renewal_of_a_lock(String obstacle) {
    String renewal = "POST /locks/job?owner=ann&ttl=10m";
    String granted = ask(renewal, "");
    switch (obstacle) {
      case "a full store" -> fill("/kv/");
      case "a full table of keys" ->
          node.state.sessionsUse(1 << 20, FIRST_LIMIT_BYTES, key -> false);
      default -> IntStream.range(0, 5).forEach(i -> ask("PUT /map/m/" + i, LARGE));
    }
    node.cutOff = new Outcome.TimedOut(Duration.ofSeconds(1)); // The node cannot catch up.
    ask("PUT /map/m/more", LARGE, "more");

    for (String key : List.of("first", "", "second")) {
      node.elapse(Duration.ofMinutes(6));
      assertThat(ask(renewal, "", key)).startsWith("200").isEqualTo(granted);
    }
    assertThat(ask("POST /locks/new?owner=bob&ttl=1s", "", "new"))
        .startsWith("50")
        .contains("\"done\":\"no\"");
  }

  @Test
  void a_connection_is_not_idle_until_its_answer_is_sent() {
    ask("PUT /kv/key", "value");
    ConnectionTable table = new ConnectionTable(api, HttpProtection.none(), 0);
    ConnectionSlots slots = new ConnectionSlots(1, new AtomicInteger(), nanos::get);
    HttpResponse listing =
        table
            .answer(slots.open(dropped::incrementAndGet).orElseThrow(), request("GET /kv-local"))
            .toCompletableFuture()
            .join();
    ConnectionSlots.Slot newcomer = slots.open(() -> {}).orElseThrow();
    nanos.addAndGet(ConnectionSlots.IDLE.toNanos());
    assertThat(newcomer.replaceIdle()).isFalse();

    assertThat(text(listing)).startsWith("key\t");
    await(() -> {
      nanos.addAndGet(ConnectionSlots.IDLE.toNanos());
      return dropped.get() > 0 || newcomer.replaceIdle();
    });
  }

  @Test
  void a_request_is_not_executed_if_its_connection_has_just_been_replaced() {
    ConnectionTable table = new ConnectionTable(api, HttpProtection.none(), 0);
    ConnectionSlots slots = new ConnectionSlots(1, new AtomicInteger(), nanos::get);
    ConnectionSlots.Slot idle = slots.open(() -> {}).orElseThrow();
    nanos.addAndGet(ConnectionSlots.IDLE.toNanos());
    assertThat(slots.open(() -> {}).orElseThrow().replaceIdle()).isTrue();

    table.answer(idle, request("PUT /kv/new")).toCompletableFuture().join();
    assertThat(node.index).isZero();
  }

  @Test
  void a_retry_gets_the_original_answer_even_if_the_store_is_full() {
    String batch = lines(3, "{\"key\":\"%d\",\"value\":\"" + "v".repeat(40_000) + "\"}\n");
    List<String> requests =
        List.of("PUT /kv/a", "PUT /map/m/a", "POST /kv", "POST /locks/job?owner=ann&ttl=10m");
    Function<String, String> send = line -> ask(line, line.contains("lock") ? "" : batch, line);
    List<String> first = requests.stream().map(send).toList();
    assertThat(first).allMatch(answer -> answer.startsWith("20"));
    ask("DELETE /kv?all=true", "");
    ask("DELETE /map/m/a", "");
    fill("/kv/large");

    node.state.sessionsUse(
        0, FIRST_LIMIT_BYTES, key -> requests.stream().anyMatch(key::startsWith));
    assertThat(requests.stream().map(send)).isEqualTo(first);
    assertThat(node.store.view().entries()).doesNotContainKeys("a", "0");

    node.state.sessionsUse(0, FIRST_LIMIT_BYTES, "POST /kv"::equals);
    assertThat(send.apply("POST /kv")).as("a partly written batch").startsWith("503");
  }

  @Test
  void a_full_lock_table_is_reported_and_owners_can_still_renew_and_release_their_locks() {
    node.limits = new NodeLimits(node.state, new HeapShares(512 << 20));
    long timeToLive = Duration.ofMinutes(10).toNanos();
    for (int i = 0; i < StructuresUsage.MAX_CLAIMS; i++) {
      Command acquire = new Command.Acquire(Integer.toString(i), "ann", 1, timeToLive, 0, 0);
      var unused = node.propose(Layout.command(acquire), Duration.ofSeconds(1));
    }
    assertThat(ask("POST /locks/new?owner=bob&ttl=1s", "")).startsWith("409").contains("no room");
    assertThat(usage(Resource.LOCKS).refusals()).isEqualTo(1);
    assertThat(ask("GET /status", "")).contains("the lock table is full");

    assertThat(ask("POST /locks/0?owner=ann&ttl=10m", "")).startsWith("200");
    assertThat(ask("DELETE /locks/0?owner=ann", "")).startsWith("204");
    assertThat(ask("GET /status", "")).doesNotContain("the lock table is full");
  }

  @Test
  void a_stalled_upload_is_dropped_when_its_buffer_memory_is_needed() {
    Source<ByteString, ?> stalled =
        Source.single(ByteString.fromString(LARGE.repeat(5))).concat(Source.never());
    var unused =
        api.handle(
            request("PUT /kv/slow")
                .withEntity(
                    HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, 1 << 20, stalled)));
    // The node reserves buffer memory block by block, as it reads the body.
    await(() -> usage(Resource.BUFFERS).used() >= 5L * Bodies.COPIES * LARGE.length());
    assertThat(ask("PUT /kv/quick", LARGE.repeat(3))).startsWith("503");

    nanos.addAndGet(MemoryBudget.SLOW_AFTER.toNanos());
    assertThat(ask("PUT /kv/quick", LARGE.repeat(3))).startsWith("204");
    assertThat(dropped.get()).isOne();
  }

  @Test
  void a_finished_upload_is_not_dropped_while_it_waits_for_the_group() {
    node.silent = true;
    Source<ByteString, ?> whole = Source.single(ByteString.fromString(LARGE.repeat(5)));
    var unused =
        api.handle(
            request("PUT /kv/waiting")
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, whole)));
    await(() -> !node.offered.isZero());

    nanos.addAndGet(MemoryBudget.SLOW_AFTER.toNanos());
    assertThat(ask("PUT /kv/other", LARGE.repeat(3))).startsWith("503");
    assertThat(dropped.get()).isZero();
  }

  @Test
  void deleted_values_count_against_the_limit_while_a_snapshot_needs_them() {
    fill("/kv/");
    CapturedState snapshot = node.state.capture();
    assertThat(ask("DELETE /kv?all=true", "")).startsWith("200");
    assertThat(ask("PUT /kv/new", "value")).startsWith("503");
    snapshot.close();
    assertThat(usage(Resource.STORE).used()).isZero();
  }

  @Test
  void retries_are_accepted_although_the_table_of_idempotency_keys_is_full() {
    node.state.sessionsUse(1 << 20, FIRST_LIMIT_BYTES, "known"::equals);
    assertThat(ask("PUT /kv/a", "v", "new")).startsWith("503").contains("10 minutes");
    assertThat(ask("PUT /kv/a", "v", "known")).startsWith("204");
    assertThat(ask("PUT /kv/a", "v")).startsWith("204");
  }

  @Test
  void idempotency_keys_are_kept_for_the_configured_time_and_a_refusal_names_the_settings() {
    KeySettings keys = new KeySettings(2 << 20, Duration.ofSeconds(90));
    node.limits = new NodeLimits(node.state, new HeapShares(32 << 20), keys, nanos::get);
    node.state.sessionsUse(1 << 20, FIRST_LIMIT_BYTES, key -> false);
    assertThat(ask("PUT /kv/a", "v", "first")).startsWith("204");
    assertThat(node.remembered).isEqualTo(keys.keptFor());

    node.state.sessionsUse(1 << 20, 1 << 20, key -> false); // the leader has a lower limit
    assertThat(ask("PUT /kv/a", "v", "second"))
        .startsWith("503")
        .contains("90 seconds", "http.keep-idempotency-keys", "idempotency-table-bytes", "-Xmx");
  }

  @Test
  void a_full_table_of_idempotency_keys_keeps_room_for_deletions_and_lock_releases() {
    String deleteLine = "{\"key\":\"a\",\"delete\":true}\n";
    Map<String, String> deletions =
        Map.of(
            "DELETE /kv/a", "",
            "DELETE /kv?prefix=a", "",
            "POST /kv", deleteLine,
            "DELETE /map/m/a", "",
            "DELETE /map/m?all=true", "",
            "POST /map/m", "{\"remove\":[\"a\"]}",
            "DELETE /locks/job?owner=ann", "");
    Map<String, String> others =
        Map.of(
            "PUT /kv/a", "v",
            "POST /kv", deleteLine + "{\"key\":\"b\",\"value\":\"\"}",
            "PUT /map/m/a", "v",
            "POST /counters/c?add=1", "",
            "POST /locks/job?owner=ann&ttl=1m", "");
    long limit = usage(Resource.IDEMPOTENCY_KEYS).limit();
    node.state.sessionsUse(limit - 1, FIRST_LIMIT_BYTES, key -> false);
    assertThat(usage(Resource.IDEMPOTENCY_KEYS).isFull()).isTrue();
    deletions.forEach((line, body) -> assertThat(ask(line, body, line)).as(line).startsWith("20"));
    others.forEach(
        (line, body) -> assertThat(ask(line, body, "new")).as(line).contains("keys is full"));

    node.state.sessionsUse(limit, FIRST_LIMIT_BYTES, key -> false);
    deletions.forEach(
        (line, body) -> assertThat(ask(line, body, "new")).as(line).contains("keys is full"));
    deletions.forEach((line, body) -> assertThat(ask(line, body)).as(line).startsWith("20"));
  }

  @Test
  void a_node_frees_its_state_before_it_restores_a_snapshot() throws IOException {
    ask("PUT /map/m/a", "v");
    fill("/kv/");
    List<Object> whileReading = new ArrayList<>();
    node.state.restore(
        new ByteArrayInputStream(snapshot()) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            if (whileReading.isEmpty()) {
              whileReading.add(node.store.view().bytes() + node.state.structures().bytes());
              for (String line : List.of("GET /kv-local/0", "GET /kv-local", "PUT /kv/new")) {
                whileReading.add(answer(line, "", "").status().intValue());
              }
            }
            return super.read(into, offset, length);
          }
        });
    assertThat(whileReading).containsExactly(0L, 503, 503, 503);
    assertThat(ask("GET /kv-local/0", "")).isEqualTo("200 " + LARGE);
    assertThat(ask("GET /map/m/a", "")).isEqualTo("200 v");
    ask("DELETE /kv?all=true", "");
    assertThat(ask("PUT /kv/new", "")).startsWith("204");
  }

  @Test
  void a_listing_is_aborted_when_a_snapshot_replaces_the_state() throws IOException {
    ask("PUT /kv/a", "v");
    HttpResponse listing = answer("GET /kv-local", "", "");
    node.state.restore(new ByteArrayInputStream(snapshot()));
    assertThatThrownBy(() -> text(listing))
        .hasRootCauseInstanceOf(ConnectionDroppedException.class);
  }

  private byte[] snapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    node.state.writeSnapshot(out);
    return out.toByteArray();
  }

  @Test
  void a_stalled_reader_is_dropped_when_its_connection_is_needed() {
    ConnectionTable full = new ConnectionTable(api, HttpProtection.none(), 0);
    IntSupplier newcomer =
        () ->
            full.answer(full.open(() -> {}).orElseThrow(), request("PUT /kv/new"))
                .toCompletableFuture()
                .join()
                .status()
                .intValue();
    assertThat(answer("GET /kv-local", "", "").status().isSuccess()).isTrue();
    assertThat(newcomer.getAsInt()).isEqualTo(503);
    nanos.addAndGet(MemoryBudget.SLOW_AFTER.toNanos());
    assertThat(newcomer.getAsInt()).isEqualTo(204);
    assertThat(dropped.get()).isOne();
    assertThat(newcomer.getAsInt()).isEqualTo(503);
  }

  @Test
  void input_after_the_last_response_uses_no_buffer_memory() throws IOException {
    InetSocketAddress address = listen();
    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      socket.setSendBufferSize(64 << 10);
      socket.getOutputStream().write("no request\r\n\r\n".getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 501");
      try {
        socket.getOutputStream().write(new byte[16 << 20]);
      } catch (IOException closed) {
        // The node may close the connection without reading the input.
      }
      assertThat(usage(Resource.BUFFERS).used()).isZero();
      assertThat(usage(Resource.BUFFERS).refusals()).isZero();
    }
  }

  @Test
  void keys_are_deleted_by_prefix_and_in_batches() {
    ask("POST /kv", lines(10_001, "{\"key\":\"a/%d\",\"value\":\"\"}\n"));
    ask("POST /kv", lines(3, "{\"key\":\"b%d\",\"value\":\"\"}\n"));
    assertThat(ask("GET /kv-local?prefix=b", "")).isEqualTo("200 b0\t\nb1\t\nb2\t\n");
    assertThat(ask("DELETE /kv?prefix=", "")).startsWith("400");
    assertThat(ask("DELETE /kv", "")).startsWith("400");

    node.refusals.addAll(List.of(Optional.empty(), Optional.of(new Outcome.NoLeader("none"))));
    assertThat(ask("DELETE /kv?prefix=a/", ""))
        .startsWith("503")
        .contains("\"deleted\":10000", "\"done\":\"partly\"");
    assertThat(ask("DELETE /kv?prefix=a/", "", "once")).isEqualTo("200 {\"deleted\":1}");
    assertThat(ask("DELETE /kv?prefix=a/", "", "once")).isEqualTo("200 {\"deleted\":1}");

    String deletes = lines(3, "{\"key\":\"b%d\",\"delete\":true}\n");
    assertThat(ask("POST /kv", deletes + "{\"key\":\"b1\",\"value\":\"v\"}")).startsWith("200");
    assertThat(node.store.view().entries()).containsOnlyKeys("b1");

    ask("PUT /map/m/b", "stays");
    ask("PUT /map/m2/a", "stays");
    ask("PUT /map/m/a", "");
    ask(
        "POST /map/m",
        "{\"put\":["
            + lines(999, "{\"key\":\"a%d\",\"value\":\"\"},")
            + "{\"key\":\"aa\",\"value\":\"\"}]}");
    assertThat(ask("DELETE /map/m?prefix=a", "")).isEqualTo("200 {\"deleted\":1001}");
    assertThat(ask("DELETE /map/m?all=true", "")).isEqualTo("200 {\"deleted\":1}");
    assertThat(ask("GET /map/m2/a", "")).isEqualTo("200 stays");
  }

  @Test
  void bulk_deletions_are_not_proposed_while_an_older_member_could_not_apply_them() {
    node.state.useVersion(2);
    assertThat(ask("DELETE /kv?prefix=a", "")).startsWith("409").contains("upgrade");
    assertThat(ask("DELETE /map/m?prefix=a", "")).startsWith("409");
    assertThat(ask("POST /kv", lines(2, "{\"key\":\"%d\",\"delete\":true}\n"))).startsWith("409");
    assertThat(node.index).isZero();
  }

  @Test
  void a_streamed_value_arrives_as_it_was_written() {
    String text = "a\u0001\"\u00fc\u4e2d\ud83d\ude42".repeat(5000);
    ask("PUT /map/m/text", text);
    ask(
        "POST /map/m",
        "{\"put\":[{\"key\":\"bytes\",\"base64\":\"" + "/9j/".repeat(5000) + "4A==\"}]}");
    assertThat(Json.parse(ask("GET /map/m", "").substring(4)))
        .isEqualTo(
            Map.of(
                "cursor",
                "1-2",
                "more",
                false,
                "revision",
                2L,
                "entries",
                List.of(
                    Map.of("key", "bytes", "revision", 2L, "base64", "/9j/".repeat(5000) + "4A=="),
                    Map.of("key", "text", "revision", 1L, "value", text))));
  }

  @Test
  void stalled_readers_fill_the_buffers_and_are_later_dropped() {
    for (int i = 0; i < 5; i++) {
      ask("PUT /map/m/" + i, LARGE);
      ask("PUT /kv/" + i, LARGE.repeat(2));
    }
    ask("PUT /kv/small", "value");
    for (String path : List.of("/map/m", "/watch/m?after=0", "/kv/0", "/kv-local/0", "/kv-local")) {
      int served = 0;
      while (served < 20 && answer("GET " + path, "", "").status().isSuccess()) {
        served++;
      }
      assertThat(served).as(path).isLessThan(20);
      assertThat(ask("GET " + path, "")).startsWith("503").contains("requests and answers");
      assertThat(usage(Resource.BUFFERS).isFull()).isTrue();
      assertThat(ask("GET /kv/small", "")).isEqualTo("200 value");

      assertThat(dropped.get()).isZero();
      nanos.addAndGet(MemoryBudget.SLOW_AFTER.toNanos());
      assertThat(answer("GET " + path, "", "").status().isSuccess()).isTrue();
      assertThat(dropped.get()).isPositive();
      nanos.addAndGet(Duration.ofMinutes(2).toNanos());
      assertThat(usage(Resource.BUFFERS).used()).isZero();
      dropped.set(0);
    }
  }

  private InetSocketAddress listen() {
    return HttpServer.bind(SYSTEM, api, HttpProtection.none(), "127.0.0.1", 0)
        .toCompletableFuture()
        .join()
        .localAddress();
  }

  @Test
  void a_chunked_upload_succeeds_even_if_it_takes_the_whole_memory_budget() throws IOException {
    String line = "{\"key\":\"k\",\"value\":\"" + "x".repeat(500_000) + "\"}\n";
    String request =
        "POST /kv HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
            + "Transfer-Encoding: chunked\r\n\r\n"
            + (Integer.toHexString(line.length()) + "\r\n" + line + "\r\n").repeat(3)
            + "0\r\n\r\n";
    InetSocketAddress address = listen();
    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      socket.getOutputStream().write(request.getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void incomplete_headers_and_chunks_count_against_the_memory_budget() throws IOException {
    InetSocketAddress address = listen();
    String head = "PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
    String headers = ("X: " + "x".repeat(8000) + "\r\n").repeat(30);
    String chunk = "Transfer-Encoding: chunked\r\n\r\n30d40\r\n" + LARGE;
    Map<String, String> ends = Map.of(headers, "\r\n", chunk, "\r\n0\r\n\r\n");
    for (String unfinished : List.of(headers, chunk)) {
      try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
        socket.getOutputStream().write((head + unfinished).getBytes(UTF_8));
        await(() -> usage(Resource.BUFFERS).used() > 100_000);
        socket
            .getOutputStream()
            .write(Objects.requireNonNull(ends.get(unfinished)).getBytes(UTF_8));
        assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
            .startsWith(unfinished.equals(chunk) ? "HTTP/1.1 204" : "HTTP/1.1 431");
      }
      await(() -> usage(Resource.BUFFERS).used() == 0);
    }
    assertThat(node.limits.budget().lease().resize(4 << 20)).isTrue();
    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      assertThatThrownBy(
              () -> {
                socket.getOutputStream().write((head + headers).getBytes(UTF_8));
                throw new IOException("closed: " + socket.getInputStream().read());
              })
          .isInstanceOf(IOException.class);
    }
    assertThat(usage(Resource.BUFFERS).refusals()).isEqualTo(1);
  }

  private static void await(Callable<Boolean> condition) {
    Waiting.await("the node reaches the expected state")
        .pollInterval(Duration.ofMillis(1))
        .until(condition);
  }

  private void fill(String path) {
    int count = 0;
    while (count < 100 && ask("PUT " + path + count, LARGE).startsWith("204")) {
      count++;
    }
    assertThat(count).isEqualTo(21);
  }

  private Usage usage(Resource resource) {
    return node.limits.usage(resource);
  }

  private static String lines(int count, String format) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining());
  }

  private String ask(String line, String body) {
    return ask(line, body, "");
  }

  private String ask(String line, String body, String idempotencyKey) {
    HttpResponse answer = answer(line, body, idempotencyKey);
    return answer.status().intValue() + " " + text(answer);
  }

  private HttpRequest request(String line) {
    String[] words = line.split(" ", 2);
    return HttpRequest.create(words[1])
        .withMethod(HttpMethods.lookup(words[0]).orElseThrow())
        .addHeader(RawRequestURI.create(words[1]))
        .addAttribute(RequestMemory.DROP_CONNECTION, dropped::incrementAndGet)
        .addHeader(OneNode.ADMINISTRATOR);
  }

  private HttpResponse answer(String line, String body, String idempotencyKey) {
    HttpRequest request = request(line).withEntity(body.getBytes(UTF_8));
    return api.handle(
            idempotencyKey.isEmpty()
                ? request
                : request.addHeader(RawHeader.create("Idempotency-Key", idempotencyKey)))
        .toCompletableFuture()
        .join();
  }

  private static String text(HttpResponse answer) {
    return answer
        .entity()
        .getDataBytes()
        .runFold(ByteString.emptyByteString(), ByteString::concat, SYSTEM)
        .toCompletableFuture()
        .join()
        .utf8String();
  }
}
