package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import io.pekkoraft.mailbox.PausableQueue;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedDequeBasedMailbox;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Wraps the mailbox that an actor would otherwise use, and delivers messages only while the node
 * holds its node lease. If the node has lost the lease and gives up waiting for a new one, Pekko's
 * stop message overtakes the queued messages.
 */
public final class GatedMailbox
    implements MailboxType, ProducesMessageQueue<GatedMailbox.GatedQueue> {

  private static final String STORE =
      "org.apache.pekko.cluster.sharding.internal.EventSourcedRememberEntitiesShardStore";
  private static final String STOPPER = "HandOffStopper";

  private final ChosenMailbox chosen = new ChosenMailbox();

  /** Called by Pekko. */
  public GatedMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    ActorRef actor = owner.get();
    Gate gate = Gate.of(Adapter.toTyped(system.get()));
    if (LocalWork.className(actor).equals(STORE)) {
      gate.onEventSourcedStore(actor);
    }
    if (tracksOldestMember(actor) || servesShard(actor)) {
      return new UnboundedDequeBasedMailbox().create(owner, system);
    }
    MailboxType own =
        actor instanceof ActorRefWithCell local
            ? chosen.of(local.underlying(), system.get())
            : this;
    MessageQueue messages =
        (own instanceof GatedMailbox ? new UnboundedDequeBasedMailbox() : own)
            .create(owner, system);
    gate.add(actor);
    return new GatedQueue(gate, actor, messages);
  }

  /**
   * Returns true for the helper actor that a singleton manager starts to track the oldest node. The
   * deployment for singletons also matches this helper, but it must not pause: a manager with stale
   * information asks the wrong node for the handover, and starts a second instance.
   */
  private static boolean tracksOldestMember(ActorRef actor) {
    return LocalWork.className(actor).startsWith(ChosenMailbox.MANAGER + "$");
  }

  /**
   * Returns true for Sharding's helper actors, which the deployment for entities also matches.
   * Pausing them could make the shard time out, and stopping them would leave a handoff unanswered.
   * Returns false for the shard coordinator, which has no lease of its own and therefore must pause
   * when the node loses its node lease.
   */
  private static boolean servesShard(ActorRef actor) {
    String type = LocalWork.className(actor);
    return type.startsWith("org.apache.pekko.cluster.sharding.")
        && !type.endsWith("ShardCoordinator");
  }

  /** The messages of one actor. */
  public static final class GatedQueue extends PausableQueue {
    private final Gate gate;

    /** A stop message that waits in {@link #messages}. */
    private volatile @Nullable Envelope stop;

    /**
     * A stop message that was delivered early, and is skipped when it reaches the head of the
     * queue.
     */
    private @Nullable Envelope passed;

    private GatedQueue(Gate gate, ActorRef owner, MessageQueue messages) {
      super(owner, messages);
      this.gate = gate;
    }

    @Override
    protected boolean admits() {
      return gate.admits(owner);
    }

    @Override
    protected Envelope onArrival(Envelope envelope) {
      if (sendsStopMessages(envelope.sender())) {
        stop = envelope;
      }
      gate.onArrival();
      return envelope;
    }

    /**
     * Recognizes a stop message by its sender. A shard or singleton manager names itself as the
     * sender only of stop messages. It forwards all other messages with their original sender.
     */
    private boolean sendsStopMessages(ActorRef sender) {
      if (!(sender instanceof ActorRefWithCell)) {
        return false; // Calling path() on a temporary actor makes Pekko register that actor.
      }
      ActorPath from = sender.path();
      ActorPath parent = owner.path().parent();
      return from.equals(parent)
          || (from.name().equals(STOPPER) && from.parent().equals(parent))
          || (from.name().endsWith("Coordinator") && from.equals(parent.parent()));
    }

    @Override
    public void enqueueFirst(ActorRef receiver, Envelope envelope) {
      passed = null; // The actor may have stashed the stop message.
      super.enqueueFirst(receiver, envelope);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Equal envelopes can be different messages.
    public @Nullable Envelope dequeue() {
      for (Envelope next = super.dequeue(); next != null; next = super.dequeue()) {
        if (next == stop) {
          stop = null;
        }
        if (next != passed) {
          return next;
        }
      }
      Envelope overtaking = gate.passesStopMessageTo(owner) ? stop : null;
      if (overtaking != null) {
        stop = null;
        passed = overtaking;
        gate.stopAfterThisMessage(owner);
      }
      return overtaking;
    }

    @Override
    public boolean hasMessages() {
      return super.hasMessages() || (stop != null && gate.passesStopMessageTo(owner));
    }

    @Override
    public void cleanUp(ActorRef actor, MessageQueue deadLetters) {
      gate.remove(owner);
      messages.cleanUp(actor, deadLetters);
    }
  }
}
