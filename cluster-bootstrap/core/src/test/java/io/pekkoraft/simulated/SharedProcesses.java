package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Runs the processes a, b and c, which share one group of {@link RaftStructures}. Requests time out
 * after five seconds by default.
 */
final class SharedProcesses {
  static final Duration LIMIT = Duration.ofSeconds(30);
  static final Duration TIMEOUT = Duration.ofSeconds(5);
  static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);

  private final Map<String, RaftStructures> shared = new HashMap<>();

  final ApplicationCluster cluster =
      ApplicationTestKit.of(this::start)
          .config(
              "include classpath(\"pekko-raft-application.conf\")\npekko-raft.request-timeout = 5s")
          .seed(3)
          .start();

  private void start(ActorSystem<?> system) {
    Structures state = new Structures();
    RaftMember member = PekkoRaft.get(system).start("shared", state);
    shared.put(
        system.settings().config().getString("pekko-raft.node.id"),
        RaftStructures.of(system, member, state, TIME_TO_LIVE));
  }

  /** Returns structures that use a remote client and have their own session. */
  RaftStructures remote(String process) {
    return cluster.on(
        process,
        system ->
            RaftStructures.of(
                system,
                DistantGroup.at(system, "shared", "pekko://application@a:2551"),
                TIME_TO_LIVE));
  }

  <T> T on(String process, Function<RaftStructures, T> code) {
    return cluster.on(process, system -> code.apply(Objects.requireNonNull(shared.get(process))));
  }

  <T> CompletableFuture<T> ask(
      String process, Function<RaftStructures, CompletionStage<T>> request) {
    return on(process, request).toCompletableFuture();
  }

  <T> T await(CompletionStage<T> stage) {
    return cluster.await("an answer", LIMIT, stage);
  }

  <T> T done(String process, Function<RaftStructures, CompletionStage<TypedOutcome<T>>> request) {
    return await(ask(process, request)).answer();
  }

  static Outcome why(TypedOutcome<?> outcome) {
    assertThat(outcome).isInstanceOf(TypedOutcome.Unanswered.class);
    return ((TypedOutcome.Unanswered<?>) outcome).why();
  }

  String leader() {
    done("a", one -> one.counter("a leader is known").add(1));
    return cluster.names().stream()
        .filter(name ->
            PekkoRaft.get(cluster.system(name)).group("shared").orElseThrow().leadership() != null)
        .findFirst()
        .orElseThrow();
  }

  String follower() {
    return cluster.others(leader()).get(0);
  }

  /** Ends all faults, and waits until a write from each process succeeds again. */
  void recover() {
    cluster.calm();
    for (String name : cluster.names()) {
      done(name, one -> one.counter("served").withTimeout(LIMIT).add(1));
    }
  }
}
