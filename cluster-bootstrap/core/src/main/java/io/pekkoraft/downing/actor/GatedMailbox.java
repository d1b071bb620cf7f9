package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedDequeBasedMailbox;
import org.apache.pekko.dispatch.UnboundedDequeBasedMessageQueueSemantics;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * An unbounded mailbox that hands out messages only while the node holds its lease. It is a deque,
 * because classic actors with a stash need one.
 */
public final class GatedMailbox
    implements MailboxType, ProducesMessageQueue<GatedMailbox.GatedQueue> {

  /** Makes the dispatcher look at a mailbox again. The actor never sees it. */
  enum Wake implements DeadLetterSuppression, NoSerializationVerificationNeeded {
    WAKE
  }

  /** Called by Pekko. */
  public GatedMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    if (tracksOldestMember(owner.get().path()) || servesShard(owner.get())) {
      return new UnboundedDequeBasedMailbox().create(owner, system);
    }
    Gate gate = Gate.of(Adapter.toTyped(system.get()));
    gate.add(owner.get());
    return new GatedQueue(gate, owner.get());
  }

  /**
   * The deployment for typed singletons also matches their manager's unnamed child, which tells it
   * who the oldest member is. A manager that learns this late asks the wrong node for the handover,
   * and starts a second instance.
   */
  private static boolean tracksOldestMember(ActorPath path) {
    return path.name().startsWith("$") && path.parent().name().startsWith(GateCheck.SINGLETONS);
  }

  /**
   * The deployment for entities also matches two children of a shard that run no application code.
   * A pause would count towards the shard's deadlines for the one, and a stop would leave a handoff
   * unanswered by the other. An entity can have the same name, so the class decides.
   */
  private static boolean servesShard(ActorRef actor) {
    return List.of("RememberEntitiesStore", "HandOffStopper").contains(actor.path().name())
        && actor instanceof ActorRefWithCell local
        && local
            .underlying()
            .props()
            .actorClass()
            .getName()
            .startsWith("org.apache.pekko.cluster.sharding.");
  }

  /** The messages of one actor. */
  public static final class GatedQueue
      implements MessageQueue, UnboundedDequeBasedMessageQueueSemantics {
    private final Deque<Envelope> messages = new ConcurrentLinkedDeque<>();
    private final Gate gate;
    private final ActorRef owner;

    private GatedQueue(Gate gate, ActorRef owner) {
      this.gate = gate;
      this.owner = owner;
    }

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      if (!(envelope.message() instanceof Wake)) {
        messages.addLast(envelope);
      }
    }

    @Override
    public void enqueueFirst(ActorRef receiver, Envelope envelope) {
      messages.addFirst(envelope);
    }

    @Override
    public @Nullable Envelope dequeue() {
      return hasMessages() ? messages.pollFirst() : null;
    }

    @Override
    public boolean hasMessages() {
      return !messages.isEmpty() && gate.admits(owner);
    }

    @Override
    public int numberOfMessages() {
      return messages.size();
    }

    @Override
    public void cleanUp(ActorRef actor, MessageQueue deadLetters) {
      gate.remove(owner);
      for (Envelope left = messages.pollFirst(); left != null; left = messages.pollFirst()) {
        deadLetters.enqueue(actor, left);
      }
    }
  }
}
