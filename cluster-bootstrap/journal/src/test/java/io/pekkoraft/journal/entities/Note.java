package io.pekkoraft.journal.entities;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.Effect;
import org.apache.pekko.persistence.typed.state.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;

/** A running durable-state entity whose state is a string. */
final class Note {
  /**
   * Appends {@code more} to the state. If {@code more} is empty, the command only reads the state.
   * If it is null, the command deletes the state.
   */
  private record Append(@Nullable String more, CompletableFuture<String> text) {}

  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private final ActorRef<Append> entity;

  Note(ActorSystem<?> system, String id) {
    entity = system.systemActorOf(new Entity(id), SimulatedEntities.newName(system), Props.empty());
  }

  /**
   * Appends to the state. The result completes with the new state. If the entity stops, it never
   * completes.
   */
  CompletableFuture<String> append(String more) {
    CompletableFuture<String> text = new CompletableFuture<>();
    entity.tell(new Append(more, text));
    return text;
  }

  CompletableFuture<String> read() {
    return append("");
  }

  void delete() {
    entity.tell(new Append(null, new CompletableFuture<>()));
  }

  boolean isStopped() {
    return stopped.isDone();
  }

  private final class Entity extends DurableStateBehavior<Append, String> {
    Entity(String id) {
      super(PersistenceId.of("Note", id));
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<Append, String> commandHandler() {
      return (text, append) -> {
        String more = append.more();
        if (more == null) {
          return deletion();
        }
        return (more.isEmpty() ? Effect().none() : Effect().persist(text + more))
            .thenRun((String now) -> append.text().complete(now));
      };
    }

    /**
     * Only Pekko's Scala API offers the delete effect. The cast is safe, because the effect's class
     * also implements the Java API.
     */
    @SuppressWarnings("unchecked")
    private static Effect<String> deletion() {
      return (Effect<String>)
          org.apache.pekko.persistence.typed.state.scaladsl.Effect.<String>delete();
    }

    @Override
    public SignalHandler<String> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(PostStop.class, (text, signal) -> stopped.complete(true))
          .build();
    }
  }
}
