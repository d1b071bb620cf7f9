package io.pekkoraft.termination;

import static io.pekkoraft.termination.PublicCalls.TEXT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An actor system may terminate at any moment. All stages then end, and nothing stays open. The
 * extended tests need only time, and {@code .ci/extended processes} runs them.
 */
@Tag("slow")
@ExtendWith(QuietLog.class)
class TerminationIT {
  private static final String JOURNAL = "include classpath(\"pekko-raft-journal.conf\")\n";
  private static final String ABRUPT =
      "pekko.coordinated-shutdown.run-by-actor-system-terminate = off\n";

  /** Requests wait for an hour, and the shutdown waits only briefly for the missing majority. */
  private static final String PATIENT =
      """
      pekko-raft { request-timeout = 1 h, lease.lease-operation-timeout = 1 h, journal.replicas = 3 }
      pekko.coordinated-shutdown.default-phase-timeout = 300 ms
      """;

  /** These methods end other calls, so they get objects that nothing else uses. */
  private static final Set<String> CLOSING = Set.of("stop", "closeAsync", "release");

  private static final ReplicatedValue<Long, Long> SUM =
      Replicated.of("sum", 0L, Long.class, Long::sum);

  @TempDir Path temp;

  /** The stages of the calls so far, by description. */
  private final Map<String, CompletableFuture<?>> stages = new TreeMap<>();

  private final Set<Method> called = new HashSet<>();

  private record Caller(String name, PublicCalls calls, List<Object> used, List<Object> closed) {}

  @Tag("extended")
  @ParameterizedTest(name = "with a coordinated shutdown: {0}")
  @ValueSource(booleans = {true, false})
  void every_stage_of_the_public_api_ends(boolean isOrderly) throws Exception {
    try (Processes processes = new Processes(temp, "a", "b", "c")) {
      String settings = JOURNAL + PATIENT + (isOrderly ? "" : ABRUPT);
      ActorSystem<Void> member = processes.start("a", settings);
      List<ActorSystem<Void>> others =
          Stream.of("b", "c").map(id -> processes.start(id, settings + ABRUPT)).toList();
      ActorSystem<Void> client = processes.start("client", settings);
      Handles.startGroups(member, true);
      others.forEach(other -> Handles.startGroups(other, false));
      Caller atMember = caller("member", member, others.get(0), member);
      atMember.used().add(PekkoRaft.get(member).group("unformed").orElseThrow());
      Caller atClient = caller("client", client, others.get(0), member);
      Processes.terminate(others);

      // Leaving the session would end its pending calls. A coordinated shutdown leaves it anyway.
      List<Method> first =
          PublicCalls.ALL.stream()
              .filter(it -> isOrderly || !it.getName().equals("leave"))
              .toList();
      for (Caller caller : List.of(atClient, atMember)) {
        callAll(caller, first, "under way");
      }
      assertThat(pending()).as("calls that wait for a majority").hasSizeGreaterThan(150);
      Processes.terminate(List.of(client, member));
      for (Caller caller : List.of(atClient, atMember)) {
        callAll(caller, PublicCalls.ALL, "afterwards");
      }

      assertThat(PublicCalls.ALL)
          .as("methods that have an object in Handles")
          .allMatch(called::contains);
      Waiting.until(
          Waiting.await("all stages have ended").atMost(Processes.PATIENCE),
          () -> pending().isEmpty(),
          this::pending);
      for (CompletableFuture<?> stage : stages.values()) {
        if (!stage.isCompletedExceptionally() && stage.join() instanceof InputStream backup) {
          backup.close();
        }
      }
      processes.awaitRelease();
    }
  }

  private Caller caller(
      String name, ActorSystem<?> system, ActorSystem<?> other, ActorSystem<?> member) {
    RaftJournal.get(system).whenReady().toCompletableFuture().join();
    List<Object> used = new ArrayList<>(Handles.ofGroup(system, "used"));
    used.addAll(Handles.ofProcess(system, other.address().toString()));
    List<Object> closed = new ArrayList<>(Handles.ofGroup(system, "closed"));
    closed.add(Handles.lease(system, "closed"));
    closed.add(PekkoRaft.get(system).session());
    Configuration members =
        PekkoRaft.get(member)
            .group("used")
            .orElseThrow()
            .status()
            .toCompletableFuture()
            .join()
            .configuration();
    return new Caller(name, new PublicCalls(system, members, temp), used, closed);
  }

  private void callAll(Caller caller, List<Method> methods, String when)
      throws ReflectiveOperationException {
    for (Method method : methods) {
      List<Object> receivers = CLOSING.contains(method.getName()) ? caller.closed() : caller.used();
      for (int i = 0; i < receivers.size(); i++) {
        if (method.getDeclaringClass().isInstance(receivers.get(i))) {
          String call =
              "%s at the %s, object %d, %s"
                  .formatted(PublicCalls.describe(method), caller.name(), i, when);
          try {
            stages.put(call, caller.calls().call(method, receivers.get(i)));
            called.add(method);
          } catch (InvocationTargetException failed) {
            // Only this method is documented to throw in a client and during the termination.
            if (!method.getName().equals("delete")) {
              throw new AssertionError(call + " throws", failed.getCause());
            }
          }
        }
      }
    }
  }

  private List<String> pending() {
    return stages.entrySet().stream()
        .filter(call -> !call.getValue().isDone())
        .map(Map.Entry::getKey)
        .toList();
  }

  @Tag("extended")
  @Test
  void a_termination_at_each_access_of_a_start_to_its_files_leaves_nothing_open()
      throws IOException {
    try (Processes processes = new Processes(temp, "a")) {
      String settings =
          ABRUPT + "pekko-raft.node.storage-provider = " + WatchedStorage.class.getName();
      int accesses = 0;
      for (boolean hasCut = true; hasCut; accesses++) {
        ActorSystem<Void> system = processes.start("a", settings);
        AtomicInteger left = new AtomicInteger(accesses);
        WatchedStorage.BEFORE_CALL.set(() -> {
          if (left.getAndDecrement() == 0) {
            system.terminate();
            // The termination may have to wait for a lock that this thread holds.
            Waiting.within(
                Duration.ofMillis(200), system.getWhenTerminated().toCompletableFuture()::isDone);
          }
        });
        Throwable failure = catchThrowable(() -> PekkoRaft.get(system).start(SUM));
        WatchedStorage.BEFORE_CALL.remove();
        hasCut = left.get() < 0;
        if (!hasCut) {
          assertThat(failure).as("the start after all the interrupted ones").isNull();
        }
        Processes.terminate(List.of(system));
      }
      assertThat(accesses).isGreaterThan(5);
      // The journal starts with the actor system, and opens its store in the background.
      Processes.terminate(List.of(processes.start("a", JOURNAL + ABRUPT)));
      ActorSystem<Void> client = processes.start("client", ABRUPT);
      Processes.terminate(List.of(client));
      assertThatRuntimeException().isThrownBy(() -> DistantGroup.find(client, SUM.name()));
      processes.awaitRelease();
    }
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(strings = {"group", "journal", "client"})
  void a_concurrent_termination_during_the_start_leaves_nothing_open(String kind)
      throws IOException {
    Consumer<ActorSystem<?>> start =
        switch (kind) {
          case "group" -> system -> PekkoRaft.get(system).start(SUM);
          case "journal" -> RaftJournal::get;
          default -> system -> DistantGroup.find(system, SUM.name());
        };
    try (Processes processes = new Processes(temp, "a")) {
      // The delays grow, so that some fall into each step of the start on any machine.
      for (int micros = 0; micros < 200_000; micros += micros / 5 + 100) {
        ActorSystem<Void> system =
            processes.start(
                kind.equals("client") ? kind : "a",
                "pekko-raft.journal.enabled = " + kind.equals("journal") + "\n" + ABRUPT);
        CompletableFuture<Void> started =
            CompletableFuture.runAsync(
                () -> start.accept(system), task -> new Thread(task).start());
        Waiting.letPass(Duration.ofNanos(micros * 1000L));
        Processes.terminate(List.of(system));
        Waiting.await("the start has ended").atMost(Processes.PATIENCE).until(started::isDone);
      }
      processes.awaitRelease();
    }
  }

  @Test
  void a_termination_does_not_wait_for_the_timeout_of_an_earlier_stop() throws IOException {
    try (Processes processes = new Processes(temp, "a", "b")) {
      ActorSystem<Void> system = processes.start("a", PATIENT);
      ActorSystem<Void> other = processes.start("b", ABRUPT);
      var sum = PekkoRaft.get(system).start(SUM);
      var unused = PekkoRaft.get(other).start(SUM);
      sum.ask(1L).toCompletableFuture().join();
      Processes.terminate(List.of(other));
      RaftMember member = PekkoRaft.get(system).group(SUM.name()).orElseThrow();
      var request = member.propose(new byte[1], PublicCalls.TIMEOUT).toCompletableFuture();
      var stop = member.stop(PublicCalls.TIMEOUT).toCompletableFuture();

      Processes.terminate(List.of(system));

      Waiting.await("both stages have ended").until(() -> request.isDone() && stop.isDone());
    }
  }

  @Test
  @SuppressWarnings("unchecked")
  void a_sole_member_answers_in_every_phase_of_the_shutdown() throws IOException {
    try (Processes processes = new Processes(temp, "a")) {
      // The last phase would otherwise terminate the actor system while its other tasks run.
      ActorSystem<Void> system =
          processes.start(
              "a", JOURNAL + "pekko.coordinated-shutdown.terminate-actor-system = off\n" + ABRUPT);
      var sum = SUM.ref(system, PekkoRaft.get(system).start(SUM).client());
      sum.whenReady().toCompletableFuture().join();
      RaftJournal.get(system).whenReady().toCompletableFuture().join();
      DurableStateUpdateStore<String> store =
          DurableStateStoreRegistry.get(system)
              .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftJournal.STATE_PLUGIN_ID);
      Set<String> phases =
          system.settings().config().getObject("pekko.coordinated-shutdown.phases").keySet();
      Set<String> answered = ConcurrentHashMap.newKeySet();
      CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
      for (String phase : phases) {
        shutdown.addTask(
            phase,
            "write",
            () ->
                store
                    .upsertObject(phase, 1, TEXT, "")
                    .thenCompose(stored -> store.upsertObject(phase, 2, TEXT, ""))
                    .thenCompose(stored -> sum.ask(1L))
                    .thenRun(() -> answered.add(phase))
                    .thenApply(nothing -> Done.done()));
      }
      shutdown.runAll(CoordinatedShutdown.unknownReason()).toCompletableFuture().join();
      assertThat(answered).containsExactlyInAnyOrderElementsOf(phases).hasSizeGreaterThan(10);
    }
  }
}
