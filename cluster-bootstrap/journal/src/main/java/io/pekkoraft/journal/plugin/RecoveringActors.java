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
 * The actors whose replay is about to begin. Pekko does not tell a replay for whom it runs, and
 * puts all its events into that actor's mailbox without waiting. Thread-safe.
 */
final class RecoveringActors {
  /** An actor that has stopped answers too, so this ends only the wait for one that hangs. */
  private static final Duration PATIENCE = Duration.ofHours(1);

  /** Two instances of an entity can recover at the same time. */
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
    return new PaceOfActor(actor);
  }

  /**
   * Lets a page follow when the actor has handled the previous one. Meanwhile, single events go on
   * at long intervals, because Pekko fails a recovery whose mailbox has two ticks of its timeout
   * without an event between them.
   */
  private final class PaceOfActor implements PagedReplay.Pace {
    private final ActorRef actor;
    private CompletableFuture<Object> handled = CompletableFuture.completedFuture(true);

    PaceOfActor(ActorRef actor) {
      this.actor = actor;
    }

    /** Pekko itself answers {@code Identify} for every actor, when it comes out of the mailbox. */
    @Override
    public void endPage() {
      handled = new CompletableFuture<>();
      Patterns.ask(actor, new Identify("replay"), PATIENCE.toMillis())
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
