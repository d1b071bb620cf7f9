package io.pekkoraft.failover.sharding;

import com.typesafe.config.Config;
import io.pekkoraft.downing.actor.GatedMailbox;
import java.util.OptionalLong;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedDequeBasedMessageQueueSemantics;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Wraps the gated mailbox, and records when each message is dequeued. The clock is read before the
 * gate checks the lease, so the recorded time is within the lease even if the thread freezes.
 */
public final class TimedMailbox
    implements MailboxType, ProducesMessageQueue<TimedMailbox.TimedQueue> {
  private record Taken(ActorPath actor, long nanos) {}

  private static final ThreadLocal<@Nullable Taken> TAKEN = new ThreadLocal<>();

  private final GatedMailbox gated;

  /** Called by Pekko. */
  public TimedMailbox(ActorSystem.Settings settings, Config config) {
    gated = new GatedMailbox(settings, config);
  }

  /**
   * Returns the time at which the calling actor dequeued its current message; empty if the actor's
   * mailbox is not gated.
   */
  static OptionalLong takenNanos(ActorPath actor) {
    Taken taken = TAKEN.get();
    return taken != null && taken.actor().equals(actor)
        ? OptionalLong.of(taken.nanos())
        : OptionalLong.empty();
  }

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    MessageQueue queue = gated.create(owner, system);
    return queue instanceof GatedMailbox.GatedQueue gate
        ? new TimedQueue(gate, owner.get().path())
        : queue;
  }

  /** The messages of one actor. */
  public record TimedQueue(GatedMailbox.GatedQueue gate, ActorPath owner)
      implements MessageQueue, UnboundedDequeBasedMessageQueueSemantics {
    @Override
    public @Nullable Envelope dequeue() {
      long nanos = System.nanoTime();
      Envelope next = gate.dequeue();
      TAKEN.set(next == null ? null : new Taken(owner, nanos));
      return next;
    }

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      gate.enqueue(receiver, envelope);
    }

    @Override
    public void enqueueFirst(ActorRef receiver, Envelope envelope) {
      gate.enqueueFirst(receiver, envelope);
    }

    @Override
    public boolean hasMessages() {
      return gate.hasMessages();
    }

    @Override
    public int numberOfMessages() {
      return gate.numberOfMessages();
    }

    @Override
    public void cleanUp(ActorRef actor, MessageQueue deadLetters) {
      gate.cleanUp(actor, deadLetters);
    }
  }
}
