package io.pekkoraft.journal.plugin;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.pattern.Patterns;
import scala.concurrent.ExecutionContext;

/**
 * The actors whose replay is about to begin. Pekko does not tell a replay for whom it runs, and
 * puts all its events into that actor's mailbox without waiting. Thread-safe.
 */
final class RecoveringActors {
  /** An actor that has stopped answers too, so this ends only the wait for one that hangs. */
  private static final Duration PATIENCE = Duration.ofHours(1);

  /** Two instances of an entity can recover at the same time. */
  private final Map<String, Deque<ActorRef>> actors = new HashMap<>();

  private final ExecutionContext executor;

  RecoveringActors(ExecutionContext executor) {
    this.executor = executor;
  }

  synchronized void add(String id, ActorRef actor) {
    actors.computeIfAbsent(id, first -> new ArrayDeque<>(1)).add(actor);
  }

  /** Returns a way to wait until the actor has handled all that is in its mailbox at that time. */
  synchronized Supplier<CompletionStage<?>> take(String id) {
    Deque<ActorRef> waiting = actors.get(id);
    if (waiting == null) {
      return () -> CompletableFuture.completedFuture(null);
    }
    ActorRef actor = waiting.remove();
    if (waiting.isEmpty()) {
      actors.remove(id);
    }
    return () -> whenHandled(actor);
  }

  /** Pekko itself answers {@code Identify} for every actor, when it comes out of the mailbox. */
  private CompletionStage<?> whenHandled(ActorRef actor) {
    CompletableFuture<Object> answered = new CompletableFuture<>();
    Patterns.ask(actor, new Identify("replay"), PATIENCE.toMillis())
        .onComplete(answered::complete, executor);
    return answered;
  }
}
