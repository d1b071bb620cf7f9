package io.pekkoraft.product;

import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.jspecify.annotations.Nullable;

/** Sends {@link JournalAdmin} requests from random nodes, and retries failed ones. */
final class JournalOperator {
  static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final int ATTEMPTS = 4;

  private final Run run;
  private boolean hasBegun;

  JournalOperator(Run run) {
    this.run = run;
  }

  /**
   * Starts {@link JournalAdmin} on all nodes. In a simulation, a node answers the admin requests of
   * other nodes only after it has used {@code JournalAdmin} itself.
   */
  void begin() {
    hasBegun = true;
    run.deployment.present().forEach(this::started);
  }

  void started(Node node) {
    if (hasBegun) {
      node.machine.run(() -> JournalAdmin.get(node.process().system));
    }
  }

  <T> T ask(String what, Function<JournalAdmin, CompletionStage<T>> request) {
    return ask(what, false, TIMEOUT, request);
  }

  /**
   * Returns the first successful result. {@code withFaults} injects faults during the first
   * attempt.
   */
  <T> T ask(
      String what,
      boolean withFaults,
      Duration timeout,
      Function<JournalAdmin, CompletionStage<T>> request) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      AppProcess process = run.any(run.deployment.present()).process();
      run.story.tell("the operator asks " + process.node + " for " + what);
      CompletableFuture<T> answer = new CompletableFuture<>();
      boolean injectsFaults = withFaults && attempt == 0;
      process.after(
          injectsFaults ? run.random.nextInt(600) : 0,
          () ->
              process.request(
                  what,
                  timeout,
                  request
                      .apply(JournalAdmin.get(process.system).withTimeout(timeout))
                      .handle((result, failure) -> end(answer, result, failure)),
                  ended -> {}));
      if (injectsFaults) {
        RandomFaults.inject(run);
        run.service.await();
      }
      run.await(2 * timeout.toMillis(), () -> answer.isDone() || !process.isAlive());
      // If the process has died, other nodes may still be carrying out its request, so wait before
      // the next attempt.
      if (run.await(TIMEOUT.toMillis() + 2_000, answer::isDone)
          && !answer.isCompletedExceptionally()) {
        return answer.join();
      }
    }
    throw new AssertionError("all attempts at " + what + " have failed");
  }

  private <T> boolean end(CompletableFuture<T> answer, T result, @Nullable Throwable failure) {
    if (failure == null) {
      return answer.complete(result);
    }
    run.story.tell("the request fails: " + failure.getMessage());
    return answer.completeExceptionally(failure);
  }

  /**
   * Stores events for a new id, tagged with that id. The first event is also saved as the snapshot
   * and the durable state.
   */
  void store(String id, List<?> events) {
    AppProcess process = run.any(run.deployment.full()).process();
    Payloads payloads = new Payloads((ExtendedActorSystem) process.system.classicSystem());
    List<EntityEvent> all = new ArrayList<>();
    for (Object event : events) {
      all.add(
          new EntityEvent(
              all.size() + 1L,
              "writer",
              "",
              payloads.serialize(event).join(),
              null,
              List.of(id),
              1));
    }
    SerializedValue first = all.get(0).payload();
    JournalClient client = JournalGroup.of(process.system).clients().of(id);
    process.ask(() ->
        client
            .open(id)
            .thenCompose(highest -> client.write(id, 0, all))
            .thenCompose(done -> client.saveSnapshot(id, new EntitySnapshot(1, 1, first, null)))
            .thenCompose(done -> client.upsertState(id, 1, first, "")));
  }
}
