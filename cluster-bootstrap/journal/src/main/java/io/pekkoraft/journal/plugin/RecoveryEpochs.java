package io.pekkoraft.journal.plugin;

import io.pekkoraft.journal.client.JournalRequestException;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the epoch in which each persistent actor has recovered. An actor that keeps running
 * during a restore may have applied events that the journal has lost, so it must not write again.
 * The journal's group cannot enforce this alone, because it checks only which process writes a
 * persistence id, and not which actor. It would accept the actor's writes as soon as another actor
 * in the same process had recovered the same id. Thread-safe.
 */
final class RecoveryEpochs implements Extension {
  private static final ExtensionId<RecoveryEpochs> ID =
      new ExtensionId<>() {
        @Override
        public RecoveryEpochs createExtension(ActorSystem<?> system) {
          return new RecoveryEpochs();
        }
      };

  private record Recovery(String id, long epoch) {}

  /**
   * The keys are weak. A running actor holds its own {@code ActorRef}, so its entry lasts for as
   * long as it runs.
   */
  private final Map<ActorRef, Recovery> recoveries = new WeakHashMap<>();

  private RecoveryEpochs() {}

  static RecoveryEpochs of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  synchronized void recovered(ActorRef actor, String id, long epoch) {
    recoveries.put(actor, new Recovery(id, epoch));
  }

  /**
   * Called when an actor writes its first event. Such an actor may continue in the present epoch,
   * because it had no events that a restore could have lost.
   */
  synchronized void beginsHistory(@Nullable ActorRef actor, String id, long epoch) {
    if (actor != null && isOutdated(actor, id, epoch)) {
      recovered(actor, id, epoch);
    }
  }

  /**
   * @throws JournalRequestException if the actor has recovered this id in another epoch
   */
  synchronized void requireCurrent(@Nullable ActorRef actor, String id, long epoch) {
    if (isOutdated(actor, id, epoch)) {
      throw new JournalRequestException(
          JournalRequestException.Reason.EPOCH_CHANGED,
          false,
          "The journal was restored or recovered while '"
              + id
              + "' was running. Restart the entity.");
    }
  }

  private boolean isOutdated(@Nullable ActorRef actor, String id, long epoch) {
    Recovery recovery = recoveries.get(actor);
    return recovery != null && recovery.epoch() != epoch && recovery.id().equals(id);
  }
}
