package io.pekkoraft.persistence;

import io.pekkoraft.persistence.wal.store.WalFullException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageFailure;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;
import org.apache.pekko.persistence.PersistentEnvelope;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Retries a persistent actor's write while the write-ahead log is full. Pekko would otherwise stop
 * the actor. A rejected write has stored nothing, so it is safe to repeat. The retry is done by the
 * actor and not by the plug-in, so that it ends when the member stops.
 */
public final class FullLogRetry {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private record WriteAgain(WriteMessageFailure refused)
      implements NoSerializationVerificationNeeded {}

  private FullLogRetry() {}

  /**
   * Intercepts the messages that belong to a retry: the rejection of a write, and the timer message
   * that repeats the write. The actor must pass every message to this method, and must persist one
   * event at a time.
   *
   * @return true if the message was consumed and must not be passed on to Pekko
   */
  public static boolean takes(Object message, ActorContext context, Supplier<ActorRef> journal) {
    ActorRef self = context.self();
    if (message instanceof WriteMessageFailure refused
        && refused.cause() instanceof WalFullException) {
      context
          .system()
          .scheduler()
          .scheduleOnce(
              PAUSE, self, new WriteAgain(refused), context.dispatcher(), ActorRef.noSender());
      return true;
    } else if (message instanceof WriteAgain again) {
      List<PersistentEnvelope> write = List.of(AtomicWrite.apply(again.refused().message()));
      int instance = again.refused().actorInstanceId();
      journal
          .get()
          .tell(
              new WriteMessages(CollectionConverters.asScala(write).toList(), self, instance),
              self);
      return true;
    }
    return false;
  }
}
