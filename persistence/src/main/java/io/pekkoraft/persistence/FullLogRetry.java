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
 * Lets a persistent actor of a member wait while the write-ahead log is full, where Pekko would
 * stop it. A full log has stored nothing of the write, so the same event can be sent again. The
 * retry comes from the actor and not from the plug-in, so that no write outlives its member.
 */
public final class FullLogRetry {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private record WriteAgain(WriteMessageFailure refused)
      implements NoSerializationVerificationNeeded {}

  private FullLogRetry() {}

  /**
   * To be called with each message of an actor that persists one event at a time.
   *
   * @return whether the message belongs to a retry, so that Pekko must not get it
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
