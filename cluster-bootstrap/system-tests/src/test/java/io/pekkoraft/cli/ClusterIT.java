package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.load.Loader;
import io.pekkoraft.cli.load.Verification;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.server.demo.ChildNode;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests three server processes with real disks and sockets. The tests share one group and run in
 * order. Each starts with three running nodes that hold all acknowledged writes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES) // A test takes seconds unless the machine is busy.
@Tag("slow")
class ClusterIT {
  private static final int KEYS = 2_000;
  private static final int IN_FLIGHT = 64;
  private static final int REFUSED = 3;
  private static final int CONFIGURATION = 2;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Map<String, byte[]> acknowledged = new LinkedHashMap<>();

  private long lastIndex;
  private Path directory;
  private ProcessGroup group;

  @BeforeAll
  void form(@TempDir Path temporary) throws IOException {
    directory = temporary;
    group = new ProcessGroup(directory);
    for (String id : ProcessGroup.IDS) {
      group.start(id);
    }
    group.awaitLeader();
  }

  @AfterAll
  void end() {
    group.close();
  }

  @Test
  @Order(1)
  void a_load_continues_when_the_leader_is_killed_and_no_acknowledged_write_is_lost()
      throws Exception {
    String leader = group.awaitLeader();
    Loader loader = new Loader(group.clients(), IN_FLIGHT);
    Map<String, byte[]> pairs = new LinkedHashMap<>();
    AtomicBoolean killed = new AtomicBoolean();
    CompletableFuture<Void> loading = loadUntil(killed, "killed leader", loader, pairs);
    Waiting.until("a part is loaded", () -> loader.acknowledged() > KEYS / 4, group::output);
    group.kill(leader);
    int atTheKill = loader.acknowledged();
    killed.set(true);
    loading.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

    assertThat(atTheKill).as("acknowledged at the kill").isLessThan(pairs.size());
    assertThat(loader.retries()).as("writes sent again").isPositive();
    remember(loader, pairs);
    for (String id : ProcessGroup.IDS) {
      if (!id.equals(leader)) {
        assertAllOn(id);
      }
    }
    group.start(leader);
    assertAllOn(leader);
  }

  @Test
  @Order(2)
  void killing_all_nodes_loses_no_data_and_a_lone_node_rejects_writes() throws Exception {
    load("before all were killed");
    ProcessGroup.IDS.forEach(group::kill);
    String first = ProcessGroup.IDS.get(0);
    group.start(first);
    HttpResponse<String> refusal =
        ask(
            "a NoLeader response",
            () -> group.client(first).put("alone", new byte[0]),
            answer -> answer.body().contains("\"outcome\":\"NoLeader\""));
    assertThat(refusal.statusCode()).isEqualTo(503);
    assertThat(refusal.headers().firstValue("Retry-After")).isPresent();
    assertThat(refusal.headers().firstValue("Content-Type")).contains("application/problem+json");

    for (String id : ProcessGroup.IDS) {
      if (!id.equals(first)) {
        group.start(id);
      }
    }
    group.awaitLeader();
    assertAllOnAll();
  }

  @Test
  @Order(3)
  void a_misconfigured_node_exits_with_one_message_and_leaves_the_group_intact() throws Exception {
    String victim = "c";
    group.kill(victim);
    List<Integer> free = FreePorts.take(2);
    int port = free.get(0);
    int httpPort = free.get(1);
    Path listsB = configuration(ProcessGroup.entry("b", port, httpPort));
    assertStartFails(CONFIGURATION, "to the node 'c', not 'b'", "b", listsB, group.data(victim));
    Path shared = group.configuration();
    assertStartFails(
        CONFIGURATION, "Address already in use", "a", shared, directory.resolve("port"));
    Path byOperator = directory.resolve("by-operator.conf");
    Files.writeString(
        byOperator, Files.readString(shared) + "\npekko-raft.node.readmission = by-operator\n");
    assertStartFails(REFUSED, "NEEDS_READMISSION", victim, byOperator, directory.resolve("wiped"));
    group.start(victim);
    group.awaitLeader();
    assertAllOnAll();
  }

  @Test
  @Order(4)
  void garbage_and_oversized_requests_are_rejected_and_leave_the_group_intact() throws Exception {
    NodeClient node = group.client("a");
    expect(413, () -> node.put("large", new byte[(1 << 20) + 1]));
    expect(400, () -> node.put("k".repeat(513), new byte[0]));
    expect(404, () -> node.get("none"));

    SplittableRandom random = new SplittableRandom(7);
    boolean elected = true;
    // A busy machine can cause a spurious election, but is unlikely to do so in every round.
    for (int round = 0; elected && round < 5; round++) {
      long term = term(node);
      for (int i = 0; i < 20; i++) {
        byte[] garbage = new byte[64 << 10];
        random.nextBytes(garbage);
        sendToPeerPort(i % 2 == 0 ? "" : "AKKA\1", garbage);
      }
      expect(204, () -> node.put("after garbage", "fine".getBytes(UTF_8)));
      assertThat(expect(200, () -> node.get("after garbage")).body()).isEqualTo("fine");
      elected = term(node) > term;
    }
    assertThat(elected).as("a needless election").isFalse();
    assertAllOnAll();
  }

  @Test
  @Order(5)
  void each_node_exits_with_code_zero_after_a_graceful_stop() throws Exception {
    for (String id : ProcessGroup.IDS) {
      assertThat(group.stop(id)).as("exit code of " + id).isZero();
    }
    assertThat(group.output()).doesNotContain("Exception", "sun.misc.Unsafe");
  }

  private HttpResponse<String> expect(
      int status, Supplier<CompletableFuture<HttpResponse<String>>> asking) {
    return ask("an answer of status " + status, asking, answer -> answer.statusCode() == status);
  }

  /** Retries until the expected response arrives, since a busy group may briefly lack a leader. */
  private HttpResponse<String> ask(
      String what,
      Supplier<CompletableFuture<HttpResponse<String>>> asking,
      Predicate<HttpResponse<String>> isExpected) {
    List<HttpResponse<String>> answers = new ArrayList<>();
    Waiting.until(
        what,
        () -> {
          asking
              .get()
              .handle((answer, lost) -> Optional.ofNullable(answer))
              .join()
              .filter(isExpected)
              .ifPresent(answers::add);
          return !answers.isEmpty();
        },
        group::output);
    return answers.get(0);
  }

  private long term(NodeClient node) {
    AtomicLong term = new AtomicLong(-1);
    Waiting.until(
        "a status",
        () -> {
          node.status().ifPresent(status -> term.set(status.term()));
          return term.get() >= 0;
        },
        group::output);
    return term.get();
  }

  /** Ignores a failed write, because Artery may reject the garbage by closing the connection. */
  private void sendToPeerPort(String start, byte[] garbage) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), group.port("a"))) {
      OutputStream out = socket.getOutputStream();
      try {
        out.write(start.getBytes(UTF_8));
        out.write(garbage);
      } catch (IOException closed) {
        assertThat(closed).isNotNull();
      }
    }
  }

  private Path configuration(String members) throws IOException {
    Path file = Files.createTempFile(directory, "other", ".conf");
    return Files.writeString(file, "pekko-raft.node.members = [" + members + "]");
  }

  private void assertStartFails(int code, String message, String id, Path configuration, Path data)
      throws Exception {
    int before = group.output().length();
    ChildNode child = group.start(id, configuration, data);
    assertThat(child.awaitEnd(PATIENCE))
        .as("exit code; output: %s", group.output())
        .isEqualTo(code);
    String said = group.output().substring(before);
    assertThat(said).contains("pekko-raft: ").contains(message).doesNotContain("\tat ");
  }

  private void load(String name) throws InterruptedException {
    Loader loader = new Loader(group.clients(), IN_FLIGHT);
    Map<String, byte[]> pairs = pairs(name, KEYS);
    loader.load(pairs);
    remember(loader, pairs);
  }

  /**
   * Writes batches of keys and records them in {@code pairs}. Once {@code over} is set, it writes
   * one last batch and stops.
   */
  private static CompletableFuture<Void> loadUntil(
      AtomicBoolean over, String name, Loader loader, Map<String, byte[]> pairs) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            boolean last;
            do {
              last = over.get();
              Map<String, byte[]> part = pairs(name + ", from " + pairs.size(), KEYS / 4);
              loader.load(part);
              pairs.putAll(part);
            } while (!last);
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        },
        task -> new Thread(task, "load").start()); // The task blocks, so avoid the common pool.
  }

  private static Map<String, byte[]> pairs(String name, int count) {
    Map<String, byte[]> pairs = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      pairs.put(name + "/" + i, ("value of " + i).getBytes(UTF_8));
    }
    return pairs;
  }

  private void remember(Loader loader, Map<String, byte[]> pairs) {
    assertThat(loader.acknowledged()).isEqualTo(pairs.size());
    acknowledged.putAll(pairs);
    lastIndex = Math.max(lastIndex, loader.lastIndex());
  }

  private void assertAllOnAll() throws Exception {
    for (String id : ProcessGroup.IDS) {
      assertAllOn(id);
    }
  }

  private void assertAllOn(String id) throws Exception {
    assertThat(Verification.awaitApplied(group.client(id), lastIndex, PATIENCE))
        .as("%s applies %s; output:%n%s", id, lastIndex, group.output())
        .isTrue();
    Verification.Result result = Verification.compare(group.client(id), acknowledged);
    assertThat(result).as("on %s", id).isEqualTo(new Verification.Result(acknowledged.size(), ""));
  }
}
