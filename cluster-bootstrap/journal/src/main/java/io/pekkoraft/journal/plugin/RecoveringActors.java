package io.pekkoraft.journal.plugin;

import io.pekkoraft.client.ClientScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import scala.concurrent.ExecutionContext;

/**
 * Tracks the actors whose replay is about to begin, so that replays can apply backpressure. Pekko's
 * replay call does not tell the plug-in which actor the replay is for, and Pekko puts all events
 * into that actor's mailbox without waiting. Thread-safe.
 */
final class RecoveringActors {
  /**
   * How long to wait for an actor's reply to {@code Identify}. It matters only if the actor hangs,
   * since Pekko replies on behalf of a stopped actor.
   */
  private static final Duration IDENTIFY_TIMEOUT = Duration.ofHours(1);

  /**
   * The actors by persistence id. Each id has a queue, because two instances of an entity can
   * recover at the same time.
   */
  private final Map<String, Deque<ActorRef>> actors = new HashMap<>();

  private final ExecutionContext executor;
  private final ClientScheduler scheduler;
  private final Duration longestPause;

  /**
   * @param eventTimeout Pekko's {@code recovery-event-timeout}
   */
  RecoveringActors(ActorSystem<?> system, ExecutionContext executor, Duration eventTimeout) {
    this.executor = executor;
    this.scheduler = ClientScheduler.of(system);
    this.longestPause = eventTimeout.dividedBy(4);
  }

  synchronized void add(String id, ActorRef actor) {
    actors.computeIfAbsent(id, first -> new ArrayDeque<>(1)).add(actor);
  }

  synchronized PagedReplay.Pace take(String id) {
    Deque<ActorRef> waiting = actors.get(id);
    if (waiting == null) {
      return PagedReplay.Pace.UNLIMITED;
    }
    ActorRef actor = waiting.remove();
    if (waiting.isEmpty()) {
      actors.remove(id);
    }
    return new ActorPace(actor);
  }

  /**
   * Delays each page until the actor has handled the previous one. While a page is delayed, one of
   * its events is still delivered now and then, because Pekko fails a recovery that receives no
   * event within {@code recovery-event-timeout}.
   */
  private final class ActorPace implements PagedReplay.Pace {
    private final ActorRef actor;
    private CompletableFuture<Object> handled = CompletableFuture.completedFuture(true);

    ActorPace(ActorRef actor) {
      this.actor = actor;
    }

    /**
     * Sends {@code Identify}, which every actor answers once it has processed the earlier messages.
     */
    @Override
    public void endPage() {
      handled = new CompletableFuture<>();
      Patterns.ask(actor, new Identify("replay"), IDENTIFY_TIMEOUT.toMillis())
          .onComplete(handled::complete, executor);
    }

    @Override
    public CompletableFuture<?> nextEvent() {
      if (handled.isDone()) {
        return handled;
      }
      CompletableFuture<Object> due = handled.copy();
      scheduler.completeAfter(due, longestPause, () -> false);
      return due;
    }
  }
}
