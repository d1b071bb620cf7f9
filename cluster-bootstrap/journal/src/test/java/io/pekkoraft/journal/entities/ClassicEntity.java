package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Systems;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import scala.Option;

/** A classic persistent actor that runs a test's code and records each result as a note. */
final class ClassicEntity {
  private record Run(Consumer<Actor> code) {}

  private final List<String> notes = Collections.synchronizedList(new ArrayList<>());
  private final ActorRef actor;

  ClassicEntity(ActorSystem<?> system) {
    this(system, Recovery.create());
  }

  ClassicEntity(ActorSystem<?> system, Recovery recovery) {
    this(system, recovery, UnaryOperator.identity());
  }

  ClassicEntity(ActorSystem<?> system, Recovery recovery, UnaryOperator<Props> options) {
    Props props = options.apply(Props.create(Actor.class, () -> new Actor(notes, recovery)));
    actor =
        ((ExtendedActorSystem) system.classicSystem())
            .systemActorOf(props, SimulatedEntities.newName(system));
  }

  void run(Consumer<Actor> code) {
    actor.tell(new Run(code), ActorRef.noSender());
  }

  /** Waits for the expected notes, asserts them, and clears the list. */
  void expect(ApplicationCluster cluster, String... expected) {
    cluster.await(
        "the actor's notes", SimulatedEntities.LIMIT, () -> notes.size() >= expected.length);
    assertThat(notes).containsExactly(expected);
    notes.clear();
  }

  /** Waits in real time for the next note, and removes it. */
  String nextNote() {
    Systems.await("a note of the actor", () -> !notes.isEmpty());
    return notes.remove(0);
  }

  static final class Actor extends AbstractPersistentActor {
    private final List<String> notes;
    private final Recovery recovery;

    private Actor(List<String> notes, Recovery recovery) {
      this.notes = notes;
      this.recovery = recovery;
    }

    /**
     * Persists each event as a separate atomic write. Pekko sends them to the journal in one
     * request.
     */
    void write(Object... events) {
      for (Object event : events) {
        persistAsync(event, stored -> notes.add("stored " + lastSequenceNr()));
      }
    }

    @Override
    public String persistenceId() {
      return "classic";
    }

    @Override
    public Recovery recovery() {
      return recovery;
    }

    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
      notes.add("not recovered: " + cause.getClass().getSimpleName());
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(SnapshotOffer.class, offer -> notes.add("snapshot " + offer.snapshot()))
          .match(RecoveryCompleted.class, done -> notes.add("recovered"))
          .match(byte[].class, bytes -> notes.add(lastSequenceNr() + ": " + bytes.length + " B"))
          .matchAny(event -> notes.add(lastSequenceNr() + ": " + event))
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Run.class, run -> run.code().accept(this))
          .match(SaveSnapshotSuccess.class, saved -> notes.add("saved"))
          .match(SaveSnapshotFailure.class, failed -> notes.add("not saved"))
          .match(DeleteMessagesSuccess.class, deleted -> notes.add("deleted"))
          .build();
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
      notes.add("rejected " + sequenceNr);
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
      notes.add("failed " + sequenceNr + ": " + cause.getClass().getSimpleName());
    }
  }
}
