package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.host.RaftNode;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the timers that remote clients share. The tests run on real threads. Node a runs the
 * member, and node b runs the clients.
 */
@Tag("slow")
final class ManyClientsOnThreadsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final byte[] ALL = {};
  private static final Pattern CLIENT = Pattern.compile("raft\\.client-\\d");

  @TempDir Path directory;

  private final CompletableFuture<Boolean> over = new CompletableFuture<>();
  private Systems systems;
  private RaftGroup member;

  @BeforeEach
  void startMember() {
    systems = new Systems(directory, "a", "b");
    member = PekkoRaft.get(systems.start("a", systems.members("a"))).start("g", new Journal());
    Systems.await("a leader", () -> member.leadership() != null);
  }

  @AfterEach
  void stop() {
    over.complete(true);
    systems.close();
  }

  private ActorSystem<Void> startClients(String settings) {
    return systems.start(
        "b", systems.members("a") + "pekko-raft.node { id = \"\", data-dir = \"\" }\n" + settings);
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, SECONDS).join();
  }

  private static CompletionStage<ReadOutcome> neverAnswered(DistantGroup client, long millis) {
    return client.read(ALL, ReadConsistency.notBefore(1L << 40), Duration.ofMillis(millis));
  }

  /**
   * An idle client polls the group less often than an active one. The election timeout is short, so
   * that a client counts as idle after only 0.4 s.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void every_request_completes_when_several_threads_open_use_and_close_clients(boolean sleeps)
      throws Exception {
    ActorSystem<Void> system =
        startClients(
            "pekko-raft { election-timeout = 100 ms, heartbeat-interval = 20 ms }\n"
                + "pekko-raft.sleep.clients = "
                + sleeps);
    Queue<String> committed = new ConcurrentLinkedQueue<>();
    Queue<CompletionStage<?>> asked = new ConcurrentLinkedQueue<>();
    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    List<Thread> threads = new ArrayList<>();
    for (int seed = 0; seed < 4; seed++) {
      Random random = new Random(seed);
      String prefix = seed + "-";
      Runnable work =
          () -> {
            Map<Integer, DistantGroup> clients = new HashMap<>();
            for (int step = 0; step < 150; step++) {
              int at = random.nextInt(20);
              DistantGroup client =
                  clients.computeIfAbsent(at, _ -> DistantGroup.find(system, "g"));
              String command = prefix + step;
              switch (random.nextInt(4)) {
                case 0 -> asked.add(neverAnswered(client, 1 + random.nextInt(50)));
                case 1 -> asked.add(client.whenReady(TIMEOUT).handle((done, closed) -> done));
                case 2 -> {
                  assertThat(await(client.propose(command.getBytes(UTF_8), TIMEOUT)))
                      .isInstanceOf(Outcome.Committed.class);
                  committed.add(command);
                }
                default -> {
                  client.close();
                  clients.remove(at);
                }
              }
              // Spreads the calls over time, so that some of them reach an idle client.
              Waiting.letPass(Duration.ofMillis(20));
            }
            clients.values().forEach(DistantGroup::close);
          };
      Thread thread = new Thread(work);
      thread.setUncaughtExceptionHandler((same, thrown) -> failures.add(thrown));
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    asked.forEach(ManyClientsOnThreadsTest::await);
    Systems.await("all clients have ended", () -> !CLIENT.matcher(system.printTree()).find());

    assertThat(failures).isEmpty();
    ReadOutcome all =
        await(DistantGroup.find(system, "g").read(ALL, ReadConsistency.linearizable(), TIMEOUT));
    assertThat(new String(((ReadOutcome.Answered) all).answer(), UTF_8).lines().sorted().toList())
        .isNotEmpty()
        .isEqualTo(committed.stream().sorted().toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requests_time_out_while_a_callback_and_the_member_dispatcher_are_blocked(boolean isDirect) {
    ActorSystem<Void> system = startClients("pekko-raft.direct-completion = " + isDirect);
    DistantGroup first = DistantGroup.find(system, "g");
    DistantGroup second = DistantGroup.find(system, "g");
    await(second.whenReady(TIMEOUT));
    system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig(RaftNode.DISPATCHER))
        .execute(over::join);
    var unused = neverAnswered(first, 200).thenRun(over::join);

    for (DistantGroup client : List.of(first, second, DistantGroup.find(system, "g"))) {
      assertThat(await(neverAnswered(client, 400))).isNotInstanceOf(ReadOutcome.Answered.class);
      await(client.whenReady(Duration.ofMillis(100)).handle((done, failure) -> done));
    }
  }
}
