package io.pekkoraft.journal.entities;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.DeleteEventsCompleted;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/** A running event-sourced entity whose state is the concatenation of its events. */
final class Diary {
  private record Append(List<String> events, CompletableFuture<String> text) {}

  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private final CompletableFuture<Long> deletedTo = new CompletableFuture<>();
  private final ActorRef<Append> entity;
  private volatile boolean hasLoadedSnapshot;

  Diary(ActorSystem<?> system, String id) {
    this(system, id, RetentionCriteria.disabled());
  }

  Diary(ActorSystem<?> system, String id, RetentionCriteria retention) {
    Behavior<Append> behavior = Behaviors.setup(context -> new Entity(id, retention));
    entity = system.systemActorOf(behavior, SimulatedEntities.newName(system), Props.empty());
  }

  /**
   * Persists the events atomically. The result completes with the new state. If the entity stops,
   * it never completes.
   */
  CompletableFuture<String> append(String... events) {
    CompletableFuture<String> text = new CompletableFuture<>();
    entity.tell(new Append(List.of(events), text));
    return text;
  }

  CompletableFuture<String> read() {
    return append();
  }

  boolean hasLoadedSnapshot() {
    return hasLoadedSnapshot;
  }

  CompletableFuture<Boolean> stopped() {
    return stopped;
  }

  boolean isStopped() {
    return stopped.isDone();
  }

  /** Completes when the first deletion of events is done. */
  CompletableFuture<Long> deletedTo() {
    return deletedTo;
  }

  private final class Entity extends EventSourcedBehavior<Append, String, String> {
    private final RetentionCriteria retention;

    Entity(String id, RetentionCriteria retention) {
      super(PersistenceId.of("Diary", id));
      this.retention = retention;
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<Append, String, String> commandHandler() {
      return (text, append) ->
          Effect().persist(append.events()).thenRun((String now) -> append.text().complete(now));
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return String::concat;
    }

    @Override
    public Set<String> tagsFor(String event) {
      return Set.of("diaries");
    }

    @Override
    public RetentionCriteria retentionCriteria() {
      return retention;
    }

    @Override
    public SnapshotAdapter<String> snapshotAdapter() {
      return new SnapshotAdapter<>() {
        @Override
        public Object toJournal(String text) {
          return text;
        }

        @Override
        public String fromJournal(Object stored) {
          hasLoadedSnapshot = true;
          return (String) stored;
        }
      };
    }

    @Override
    public SignalHandler<String> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(PostStop.class, (text, signal) -> stopped.complete(true))
          .onSignal(RecoveryFailed.class, (text, signal) -> stopped.complete(true))
          .onSignal(
              DeleteEventsCompleted.class,
              (text, signal) -> deletedTo.complete(signal.getToSequenceNr()))
          .build();
    }
  }
}
