package io.pekkoraft.mailbox;

import java.util.Queue;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.dispatch.BoundedControlAwareMessageQueueSemantics;
import org.apache.pekko.dispatch.BoundedDequeBasedMessageQueueSemantics;
import org.apache.pekko.dispatch.BoundedMessageQueueSemantics;
import org.apache.pekko.dispatch.ControlAwareMessageQueueSemantics;
import org.apache.pekko.dispatch.DequeBasedMessageQueueSemantics;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.QueueBasedMessageQueue;
import org.apache.pekko.dispatch.UnboundedControlAwareMessageQueueSemantics;
import org.apache.pekko.dispatch.UnboundedDequeBasedMessageQueueSemantics;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.Duration;

/**
 * Wraps the queue that an actor would otherwise use, and hands out its messages only while the
 * actor is allowed to run. To the actor, a pause looks like a slow thread. It gets no stale
 * messages from timers or death watches that it has cancelled, because Pekko filters those out
 * after it has taken them from this queue.
 *
 * <p>The class implements the marker interfaces of all of Pekko's queue types, so it seems to meet
 * every mailbox requirement. The code that creates it has to check the actor's requirement against
 * the wrapped queue.
 */
public abstract class PausableQueue
    implements MessageQueue,
        UnboundedDequeBasedMessageQueueSemantics,
        BoundedDequeBasedMessageQueueSemantics,
        UnboundedControlAwareMessageQueueSemantics,
        BoundedControlAwareMessageQueueSemantics {

  private enum Wake implements DeadLetterSuppression, NoSerializationVerificationNeeded {
    WAKE
  }

  protected final ActorRef owner;
  protected final MessageQueue messages;
  private final ReceiveTimeouts timeouts;

  protected PausableQueue(ActorRef owner, MessageQueue messages) {
    this.owner = owner;
    this.messages = messages;
    timeouts = new ReceiveTimeouts(owner);
  }

  /** Returns the underlying queue, without any {@code PausableQueue} that wraps it. */
  public static MessageQueue unwrapped(MessageQueue queue) {
    return queue instanceof PausableQueue wrapper ? unwrapped(wrapper.messages) : queue;
  }

  /** Makes the dispatcher look at the actor's queue again. The actor receives nothing. */
  public static void wake(ActorRef actor) {
    actor.tell(Wake.WAKE, ActorRef.noSender());
  }

  /**
   * Returns whether the actor may take a message now. After returning false, the subclass has to
   * arrange a later call of {@link #wake}. Called on any thread.
   */
  protected abstract boolean admits();

  /**
   * Called on the sender's thread, and returns the envelope to add. The actor has to get the
   * original envelope in the end, because tracing agents attach the sender's trace to that object.
   */
  protected abstract Envelope onArrival(Envelope envelope);

  @Override
  public final void enqueue(ActorRef receiver, Envelope envelope) {
    if (envelope.message() != Wake.WAKE) {
      Envelope queued = onArrival(envelope);
      timeouts.onArrival(queued);
      messages.enqueue(receiver, queued);
    }
  }

  @Override
  public void enqueueFirst(ActorRef receiver, Envelope envelope) {
    timeouts.onArrival(envelope);
    ((DequeBasedMessageQueueSemantics) messages).enqueueFirst(receiver, envelope);
  }

  @Override
  public @Nullable Envelope dequeue() {
    while (messages.hasMessages() && admits()) {
      Envelope next = messages.dequeue();
      if (next == null || timeouts.passes(next)) {
        return next;
      }
    }
    return null;
  }

  /** Updates the receive timeout's state for a message that may have bypassed {@link #dequeue}. */
  protected final void onBypass(Envelope envelope) {
    var unused = timeouts.passes(envelope);
  }

  @Override
  public boolean hasMessages() {
    return messages.hasMessages() && admits();
  }

  @Override
  public final int numberOfMessages() {
    return messages.numberOfMessages();
  }

  @Override
  public final Duration pushTimeOut() {
    return messages instanceof BoundedMessageQueueSemantics bounded
        ? bounded.pushTimeOut()
        : Duration.Zero();
  }

  @Override
  public final Queue<Envelope> queue() {
    return ((QueueBasedMessageQueue) messages).queue();
  }

  @Override
  public final Queue<Envelope> controlQueue() {
    return ((ControlAwareMessageQueueSemantics) messages).controlQueue();
  }
}
