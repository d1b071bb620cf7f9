package io.pekkoraft.persistence;

import java.util.Map;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A failed snapshot save must not destroy the valid snapshots of an application's persistent actor.
 */
@Tag("pekko-internals")
@Tag("slow")
class FailedSaveTest extends PluginContract {
  private static final String TOO_LARGE = "x".repeat(3 << 20);

  @Override
  Map<String, Object> more() {
    return Map.of("pekko-raft.persistence.snapshot-store.max-object-size", "1 MiB");
  }

  private record Save(String snapshot) {}

  /** Persists strings, saves snapshots on request, and reports each result to a probe. */
  private static final class Keeper extends AbstractPersistentActor {
    private final ActorRef probe;

    Keeper(ActorRef probe) {
      this.probe = probe;
    }

    @Override
    public String persistenceId() {
      return ID;
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(SnapshotOffer.class, offer -> probe.tell("offered " + offer.snapshot(), self()))
          .match(String.class, event -> probe.tell("replayed " + event, self()))
          .match(
              RecoveryCompleted.class,
              done -> probe.tell("recovered at " + lastSequenceNr(), self()))
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(String.class, text -> persist(text, event -> probe.tell("persisted", self())))
          .match(Save.class, save -> saveSnapshot(save.snapshot()))
          .match(SaveSnapshotFailure.class, failure -> probe.tell("not saved", self()))
          .match(SaveSnapshotSuccess.class, saved -> deleteMessages(lastSequenceNr()))
          .match(DeleteMessagesSuccess.class, done -> probe.tell("saved", self()))
          .build();
    }
  }

  private ActorRef startKeeper() {
    return system.actorOf(Props.create(Keeper.class, () -> new Keeper(probe.getRef())));
  }

  private void tell(ActorRef keeper, Object message, String answer) {
    keeper.tell(message, ActorRef.noSender());
    probe.expectMsgEquals(TIMEOUT, answer);
  }

  private ActorRef keeperWithSnapshot() {
    ActorRef keeper = startKeeper();
    probe.expectMsgEquals(TIMEOUT, "recovered at 0");
    tell(keeper, "event", "persisted");
    tell(keeper, new Save("good"), "saved");
    return keeper;
  }

  private void restartAndExpect(String offered) {
    restart();
    startKeeper();
    probe.expectMsgEquals(TIMEOUT, "offered " + offered);
    probe.expectMsgEquals(TIMEOUT, "recovered at 1");
  }

  @Test
  void a_failed_save_keeps_the_previous_snapshot_with_the_same_sequence_number() {
    ActorRef keeper = keeperWithSnapshot();
    tell(keeper, new Save(TOO_LARGE), "not saved");
    restartAndExpect("good");
  }

  @Test
  void a_failed_save_does_not_delete_a_snapshot_that_is_saved_right_after_it() {
    ActorRef keeper = keeperWithSnapshot();
    for (int i = 0; i < 20; i++) {
      keeper.tell(new Save(TOO_LARGE), ActorRef.noSender());
      keeper.tell(new Save("later " + i), ActorRef.noSender());
      probe.expectMsgAllOfWithin(TIMEOUT, "not saved", "saved");
    }
    restartAndExpect("later 19");
  }
}
