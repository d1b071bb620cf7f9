package io.pekkoraft.mailbox;

import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.DeadLetterActorRef;
import org.apache.pekko.actor.NotInfluenceReceiveTimeout;
import org.apache.pekko.actor.ReceiveTimeout;
import org.apache.pekko.dispatch.Envelope;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes stale {@code ReceiveTimeout} messages in an actor's queue. Such a message is stale if
 * an earlier message in the queue has reset or cancelled the timeout.
 *
 * <p>Pekko cancels the timer only when it dequeues a message, so while the actor's mailbox is
 * paused, the timeout fires although messages are waiting. A typed actor that cancels the timeout
 * while it handles one of those messages would then receive {@code null}, and fail outside its
 * supervision. A timeout that was reset can be skipped, because Pekko schedules a new one after the
 * message that reset it.
 */
final class ReceiveTimeouts {
  private final ActorRef owner;

  /**
   * The latest timeout message that has arrived, or null once another message has reset the
   * timeout.
   */
  private volatile @Nullable Envelope due;

  /**
   * Whether the actor is known to use a receive timeout. If not, every {@code ReceiveTimeout} is
   * delivered, because the application itself may have sent that message.
   */
  private boolean isInUse;

  ReceiveTimeouts(ActorRef owner) {
    this.owner = owner;
  }

  /**
   * Called on any thread when a message is added to the queue. That includes a message that a
   * classic actor unstashes.
   */
  void onArrival(Envelope envelope) {
    if (isTimeout(envelope)) {
      due = envelope;
    }
  }

  /** Returns false for a stale timeout. Called on the actor's thread for each dequeued message. */
  @SuppressWarnings("ReferenceEquality") // The envelopes of all timeouts are equal.
  boolean passes(Envelope next) {
    if (isTimeout(next)) {
      return !isInUse || (next == due && isSet());
    }
    if (due != null) {
      isInUse |= isSet();
      if (!(next.message() instanceof NotInfluenceReceiveTimeout)) {
        due = null;
      }
    }
    return true;
  }

  private static boolean isTimeout(Envelope envelope) {
    return envelope.message() instanceof ReceiveTimeout
        && envelope.sender() instanceof DeadLetterActorRef;
  }

  private boolean isSet() {
    return owner instanceof ActorRefWithCell local
        && local.underlying() instanceof ActorContext context
        && context.receiveTimeout().isFinite();
  }
}
