package io.pekkoraft.singleton;

import io.pekkoraft.mailbox.Descendants;
import io.pekkoraft.mailbox.PausableQueue;
import io.pekkoraft.mailbox.PauseBudget;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.EmptyLocalActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.BoundedMessageQueueSemantics;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.jspecify.annotations.Nullable;

/**
 * The mailbox of a singleton's instance. It hands out messages only while the lease is valid, and
 * the first message starts the behavior. When the instance has stopped, the waiting messages that
 * came through a proxy go back to this process's proxy. The others become dead letters.
 */
final class InstanceQueue extends PausableQueue {
  private enum Start {
    START
  }

  /**
   * Stands in for the sender of a waiting message, to show that the message came through a proxy,
   * and holds the envelope that the instance gets. The message itself is not wrapped, because a
   * priority mailbox has to see the original message.
   */
  private static final class ViaProxy extends EmptyLocalActorRef {
    private static final long serialVersionUID = 1;
    private final transient Envelope original;

    ViaProxy(ExtendedActorSystem system, Envelope original) {
      super(system.provider(), system.deadLetters().path(), system.eventStream());
      this.original = original;
    }
  }

  private final ExtendedActorSystem system;
  private final ActorRef host;
  private final ActorRef proxy;
  private final long token;
  private final BooleanSupplier mayAct;
  private final PauseBudget budget;
  private final AtomicBoolean isWakeScheduled = new AtomicBoolean();
  private final Object drainLock = new Object();
  private volatile boolean isStarted;
  private volatile boolean isClosed;
  private volatile boolean isAborted;
  private volatile boolean isCleanedUp;
  private volatile @Nullable Envelope stop;

  /** The thread that is in {@link #offer}, until its message has arrived. */
  private volatile @Nullable Thread offering;

  /** True while the stop message is held in {@link #stop} instead of the wrapped queue. */
  private volatile boolean isStopHeld;

  /** The number of messages to deliver before a held stop message; negative until counted. */
  private int aheadOfStop = -1;

  InstanceQueue(
      ExtendedActorSystem system,
      ActorRef owner,
      MessageQueue messages,
      long token,
      BooleanSupplier mayAct,
      Tenure.Local local) {
    super(owner, messages);
    this.system = system;
    host = Adapter.toClassic(local.host());
    this.token = token;
    this.mayAct = mayAct;
    proxy = Adapter.toClassic(local.proxy());
    budget = local.budget();
  }

  ActorRef instance() {
    return owner;
  }

  /** Sends a message from a proxy to the instance. Returns false if the queue is closed. */
  synchronized boolean offer(Object message, ActorRef sender) {
    if (isClosed) {
      return false;
    }
    offering = Thread.currentThread();
    try {
      owner.tell(message, sender);
    } finally {
      offering = null;
    }
    if (isCleanedUp) { // The instance stopped while this thread waited for room in the queue.
      drain();
    }
    return true;
  }

  /**
   * Stops the instance and its descendants after their current messages, without waiting for a
   * sender that is blocked on a full queue.
   */
  void abort() {
    isAborted = true;
    refuseOffers();
    ((InternalActorRef) owner).stop();
    Descendants.stop(owner);
  }

  boolean isAborted() {
    return isAborted;
  }

  /** Refuses all further messages from proxies. */
  synchronized void close() {
    refuseOffers();
  }

  /**
   * Closes the queue. The proxy is notified first, so that it does not forward the messages that it
   * gets back from this queue to the same instance again.
   */
  private void refuseOffers() {
    if (!isClosed) {
      proxy.tell(new SingletonProxy.Ended(token), ActorRef.noSender());
      isClosed = true;
    }
  }

  /** Adds the stop message. */
  void sendStop(Object message) {
    Envelope envelope = Envelope.apply(message, ActorRef.noSender(), system);
    stop = envelope;
    // Keep the message outside the wrapped queue in two cases: a bounded queue could drop it, and
    // the comparator of a priority queue does not expect a signal.
    if (messages instanceof BoundedMessageQueueSemantics || message instanceof Signal) {
      isStopHeld = true;
    } else {
      enqueue(owner, envelope);
    }
    wake(owner);
  }

  @Override
  protected Envelope onArrival(Envelope envelope) {
    budget.onArrival();
    if (!Thread.currentThread().equals(offering)) {
      return envelope;
    }
    offering = null;
    return Envelope.apply(envelope.message(), new ViaProxy(system, envelope), system);
  }

  @Override
  protected boolean admits() {
    if (mayAct.getAsBoolean()) {
      return true;
    }
    if (isWakeScheduled.compareAndSet(false, true)) {
      host.tell(new SingletonHost.LeaseChanged(token), ActorRef.noSender());
      // The lease can be valid again before the host has seen the pause, so a timer wakes the
      // instance too.
      var unused =
          system
              .scheduler()
              .scheduleOnce(
                  Tenure.POLL_INTERVAL,
                  this::recheckLease,
                  system.dispatchers().internalDispatcher());
    }
    return false;
  }

  private void recheckLease() {
    isWakeScheduled.set(false);
    wake(owner);
  }

  @Override
  public boolean hasMessages() {
    return (!isStarted || isStopHeld) ? admits() : super.hasMessages();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Equal envelopes can be different messages.
  public @Nullable Envelope dequeue() {
    if (!isStarted) {
      isStarted = admits();
      return isStarted ? Envelope.apply(Start.START, ActorRef.noSender(), system) : null;
    }
    Envelope next = isStopHeld ? dequeueUpToStop() : super.dequeue();
    if (next == null) {
      return null;
    }
    if (next == stop) {
      onBypass(next);
    }
    return next.sender() instanceof ViaProxy via ? via.original : next;
  }

  private @Nullable Envelope dequeueUpToStop() {
    if (aheadOfStop < 0) {
      aheadOfStop = messages.numberOfMessages();
    }
    if (aheadOfStop == 0 || !messages.hasMessages()) {
      isStopHeld = !admits();
      return isStopHeld ? null : stop;
    }
    Envelope next = super.dequeue();
    if (next != null) {
      aheadOfStop--;
    }
    return next;
  }

  @Override
  public void cleanUp(ActorRef actor, MessageQueue deadLetters) {
    refuseOffers(); // Not synchronized: the lock's holder may be waiting for room in the queue.
    isCleanedUp = true;
    drain();
  }

  /**
   * Empties the wrapped queue. It takes a lock, because some queues allow only one consumer at a
   * time.
   */
  private void drain() {
    MessageQueue leftovers = new UnboundedMailbox.MessageQueue();
    synchronized (drainLock) {
      messages.cleanUp(owner, leftovers);
      for (Envelope left = leftovers.dequeue(); left != null; left = leftovers.dequeue()) {
        giveBack(left);
      }
    }
  }

  private void giveBack(Envelope left) {
    if (!(left.sender() instanceof ViaProxy via)) {
      system.mailboxes().deadLetterMailbox().enqueue(owner, left);
    } else if (isAborted && !budget.isSpent()) {
      proxy.tell(new SingletonProxy.Returned(left.message()), via.original.sender());
    } else {
      proxy.tell(left.message(), via.original.sender());
    }
  }
}
