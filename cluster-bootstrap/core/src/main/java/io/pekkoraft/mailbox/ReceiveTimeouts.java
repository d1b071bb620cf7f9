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
 * Recognizes a queued receive timeout that a message ahead of it has reset or cancelled.
 *
 * <p>Pekko stops the timeout's clock when it takes a message, so in a pause the timeout fires
 * although messages wait. A typed actor that has cancelled it by then would receive {@code null},
 * and fail outside its supervision. A timeout that was reset can be skipped, because Pekko
 * schedules a new one after the message that reset it.
 */
final class ReceiveTimeouts {
  private final ActorRef owner;

  /** The latest timeout, until a message resets it. */
  private volatile @Nullable Envelope due;

  /** False for an actor that gets this message only because the application sends it. */
  private boolean isInUse;

  ReceiveTimeouts(ActorRef owner) {
    this.owner = owner;
  }

  /** Called on any thread, also for a message that a classic actor unstashes. */
  void onArrival(Envelope envelope) {
    if (isTimeout(envelope)) {
      due = envelope;
    }
  }

  /** Called on the actor's thread for each message that leaves the queue. */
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
