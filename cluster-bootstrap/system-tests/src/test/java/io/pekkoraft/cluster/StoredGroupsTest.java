package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cli.Tools;
import io.pekkoraft.compatibility.Orders;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the current build opens data directories and backups written by earlier releases. The
 * data includes sessions, timers, effects, structures and a membership change. It was created by
 * {@code src/test/compatibility/StoredGroups.java}.
 */
@Tag("slow")
class StoredGroupsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /**
   * Each kind of stored item, such as a map or a lock, exists under both names. The "early" items
   * were written before node d's snapshot, and the "late" ones after it.
   */
  private static final List<String> NAMES = List.of("early", "late");

  private final Set<String> effects = ConcurrentHashMap.newKeySet();

  @TempDir Path temp;

  private record Node(RaftGroup group, RaftStructures shared, RaftGroup orders, Orders state) {}

  static List<Release> releases() {
    return Release.since(Release.V0_2_0);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void each_member_recovers_the_full_state_from_its_snapshot_and_log(Release release)
      throws IOException {
    release.unpack("groups.zip", temp);
    try (Systems systems = new Systems(temp, "a", "b", "c", "d")) {
      List<Node> nodes = List.of(start(systems, "a"), start(systems, "b"), start(systems, "d"));
      for (Node node : nodes) {
        checkState(node);
        checkKeyLimit(node, release);
        checkResourcesOfOpenSessions(node.shared());
        for (RaftGroup group : List.of(node.group(), node.orders())) {
          assertThat(get(group.status()).configuration().voters())
              .extracting(member -> member.id().value())
              .containsExactly("a", "b", "d");
        }
      }
      checkThatTheGroupsGoOn(nodes.get(1));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_group_that_is_restored_from_the_backups_has_everything(Release release)
      throws IOException {
    release.unpack("groups.zip", temp);
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    String backups = temp.resolve("backups").toString();
    int code = Tools.restore(said, backups, "--into", temp.resolve("e").toString(), "--id", "e");
    assertThat(code).as(said.toString(UTF_8)).isZero();
    try (Systems systems = new Systems(temp, "e")) {
      Node node = start(systems, "e");
      checkState(node);
      checkKeyLimit(node, release);
      endWaitForEarlierHolders(node.shared());
      checkThatTheGroupsGoOn(node);
    }
  }

  /** The first lock of a restored group would otherwise wait for a minute. */
  private static void endWaitForEarlierHolders(RaftStructures shared) {
    var first = shared.lock("first").acquire(TIMEOUT);
    RaftMap<String> own = shared.map("pekko-raft", Codec.text());
    Systems.await(
        "the wait begins", () -> answer(() -> own.get("locks-wait", TIMEOUT)).value() != null);
    answer(() -> own.remove("locks-wait", TIMEOUT));
    assertThat(get(first).isAnswered()).isTrue();
  }

  private Node start(Systems systems, String id) {
    ActorSystem<Void> system =
        systems.start(id, "pekko-raft { node.cluster = stored, idempotency-table-bytes = 2 MiB }");
    Structures here = new Structures();
    Orders orders = new Orders(effect -> CompletableFuture.completedFuture(effects.add(effect)));
    RaftGroup shared = PekkoRaft.get(system).start("shared", here);
    return new Node(
        shared,
        RaftStructures.of(system, shared, here, Duration.ofMinutes(1)),
        PekkoRaft.get(system).start("orders", orders),
        orders);
  }

  private void checkState(Node node) throws IOException {
    List<String> stored = Files.readAllLines(temp.resolve("orders"));
    Systems.await("the orders are applied", () -> node.state().lines().size() >= stored.size());
    assertThat(node.state().lines()).startsWith(stored.toArray(String[]::new));

    Map<String, String> expected = new TreeMap<>(Map.of("Größe", "for a day"));
    for (int i = 0; i < 10; i++) {
      expected.put("key " + i, "value " + i);
    }
    expected.remove("key 7");
    for (String name : NAMES) {
      RaftMap<String> map = node.shared().map(name, Codec.text());
      Map<String, String> found = new TreeMap<>();
      for (RaftEntry<String> entry : answer(() -> map.entries("", "", TIMEOUT)).entries()) {
        found.put(entry.key(), String.valueOf(entry.value()));
        assertThat(answer(() -> map.get(entry.key(), ReadConsistency.local(), TIMEOUT)))
            .isEqualTo(entry);
      }
      assertThat(found).isEqualTo(expected);
      assertThat(answer(() -> node.shared().counter(name).get(TIMEOUT))).isEqualTo(42);
    }
  }

  /**
   * Checks that the group has read its size limit for idempotency keys from the stored data, which
   * contains the limit since release 0.4.0. This test also configures a limit of 2 MiB, but that
   * setting has no effect here. A group adopts the configured limit only when its keys fill a
   * quarter of it, and the stored keys fill less.
   */
  private static void checkKeyLimit(Node node, Release release) {
    long limit = release.compareTo(Release.V0_4_0) >= 0 ? 2 << 20 : KeyRoom.FIRST_LIMIT_BYTES;
    Systems.await(
        "the limit on keys is " + limit,
        () ->
            get(node.orders().why()).queues().stream()
                .anyMatch(queue -> queue.name().equals(KeyRoom.QUEUE) && queue.limit() == limit));
  }

  private static void checkResourcesOfOpenSessions(RaftStructures shared) {
    for (String name : NAMES) {
      assertThat(answer(() -> shared.lock(name).owners(TIMEOUT))).hasSize(1);
      assertThat(answer(() -> shared.semaphore(name + " permits", 3).owners(TIMEOUT))).hasSize(2);
      assertThat(answer(() -> shared.map("services", Codec.text()).get(name, TIMEOUT)).value())
          .isEqualTo("registered");
    }
  }

  private void checkThatTheGroupsGoOn(Node node) throws IOException {
    List<String> stored = Files.readAllLines(temp.resolve("orders"));
    Map<String, String> answers = new TreeMap<>();
    stored.stream()
        .filter(line -> line.startsWith("once "))
        .forEach(line -> answers.put(line.split("[ :]", -1)[1], line));
    assertThat(answers.keySet()).containsAll(NAMES);
    answers.forEach((key, answer) -> assertThat(once(node, key)).isEqualTo(answer));
    assertThat(once(node, "new")).endsWith("version 2");
    Systems.await("the pending effects are carried out", () -> effects.containsAll(NAMES));
    Systems.await("the timer fires", () -> node.state().lines().contains("fired brief"));
    assertThat(node.state().lines()).doesNotContain("fired early", "fired late");

    String session = stored.get(stored.size() - 2).replaceAll(".*, session (\\d+),.*", "$1");
    Systems.await("the session ends", () -> node.state().lines().contains("ended " + session));
    assertThat(answer(() -> node.shared().lock("brief").acquire(TIMEOUT)).token())
        .isGreaterThan(Long.parseLong(Files.readString(temp.resolve("token"))));
    RaftMap<String> services = node.shared().map("services", Codec.text());
    assertThat(answer(() -> services.get("brief", TIMEOUT)).value()).isNull();
  }

  private static String once(Node node, String key) {
    byte[] command = ("once " + key).getBytes(UTF_8);
    Outcome outcome =
        repeat(
            () -> node.orders().proposeOnce(key, Duration.ofDays(1), command, TIMEOUT),
            Outcome.Committed.class);
    return new String(((Outcome.Committed) outcome).result(), UTF_8);
  }

  private static <T> T answer(Supplier<CompletionStage<TypedOutcome<T>>> request) {
    return repeat(request, TypedOutcome.Answered.class).answer();
  }

  /** Repeats a request until it has the wanted outcome, as there may be no leader yet. */
  private static <T> T repeat(Supplier<CompletionStage<T>> request, Class<?> wanted) {
    CompletableFuture<T> found = new CompletableFuture<>();
    Systems.await(
        "a request is " + wanted.getSimpleName(),
        () -> {
          T outcome = get(request.get());
          return wanted.isInstance(outcome) && found.complete(outcome);
        });
    return found.join();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
