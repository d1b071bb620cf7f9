package io.pekkoraft.singleton;

import io.pekkoraft.session.Session;
import io.pekkoraft.transport.SimulationHooks;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards each message for a singleton, unchanged and once, to the active instance, and buffers
 * messages while no instance is known. The proxy relies on the session to report locations in
 * order. It cannot order them by token, because tokens may start lower in a group that was formed
 * again.
 *
 * <p>An instance that is aborted (stopped by force) returns its unhandled messages to the proxy.
 * This backlog can be larger than Artery's send queue, so it is sent to the next instance in
 * batches. Before each batch, the proxy sends an {@link Identify} to the instance's parent and
 * waits for the reply. This works whichever version of pekko-raft that process runs.
 *
 * <p>This is a classic actor, because it keeps each message's sender, and costs less per message.
 */
final class SingletonProxy extends UntypedAbstractActor {
  private static final Logger LOG = LoggerFactory.getLogger(SingletonProxy.class);

  /**
   * The number of backlog messages in a batch. The number is small because all singletons of a
   * process share Artery's send queue, which holds 3,072 messages by default.
   */
  private static final int BATCH = 200;

  /**
   * Distinguishes the replies to this proxy's own {@link Identify} messages from the replies to the
   * application's.
   */
  private static final String BATCH_ID_PREFIX = "pekko-raft-batch-";

  private static final Duration IDENTIFY_INTERVAL = Duration.ofMillis(500);

  /** The location of the instance, as the session reports it. */
  record Located(Optional<Session.Location> location) {}

  /**
   * Announces an instance that has started in this process. Its parent, a {@link Tenure}, sends
   * this message before the session can report the instance's location.
   */
  record Started(long token, InstanceQueue queue) implements NoSerializationVerificationNeeded {}

  /** Sent when a tenure of this process accepts no more messages. */
  record Ended(long token) {}

  /**
   * Starts a handover. This message passes through the proxy, so that it cannot overtake earlier
   * ones.
   */
  record HandOver(ActorRef tenure) implements NoSerializationVerificationNeeded {}

  /** A message from the mailbox of an aborted instance. */
  record Returned(Object message) implements NoSerializationVerificationNeeded {}

  private record Waiting(Object message, ActorRef sender) {}

  private final String name;
  private final SingletonCounters counters;
  private final int bufferSize;
  private final @Nullable SimulationHooks simulation = SimulationHooks.of(getContext().getSystem());
  private final Queue<Waiting> buffer = new ArrayDeque<>();

  /**
   * Messages returned by an aborted instance. They are delivered before the messages in {@link
   * #buffer}, and are never dropped.
   */
  private final Queue<Waiting> backlog = new ArrayDeque<>();

  private long batchNumber;
  private @Nullable Cancellable identifying;
  private long locatedToken;
  private long endedToken;
  private @Nullable ActorRef tenure;

  /**
   * The instance in this process. Messages go directly to its queue and not through its parent,
   * which saves a hop.
   */
  private @Nullable Started local;

  private SingletonProxy(String name, int bufferSize, SingletonCounters counters) {
    this.name = name;
    this.counters = counters;
    this.bufferSize = bufferSize;
  }

  static org.apache.pekko.actor.typed.ActorRef<Object> start(
      ActorSystem<?> system,
      String name,
      int bufferSize,
      SingletonCounters counters,
      String dispatcher) {
    Props props =
        Props.create(SingletonProxy.class, () -> new SingletonProxy(name, bufferSize, counters))
            .withDispatcher(dispatcher)
            .withMailbox("pekko.actor.typed.default-mailbox")
            .withDeploy(Deploy.local());
    return Adapter.toTyped(
        ((ExtendedActorSystem) system.classicSystem())
            .systemActorOf(props, "pekko-raft-singleton-proxy-" + name));
  }

  @Override
  public void onReceive(Object message) {
    if (message instanceof Located located) {
      onLocated(located);
    } else if (message instanceof Started started) {
      local = started;
    } else if (message instanceof Ended ended) {
      onEnded(ended);
    } else if (message instanceof HandOver handOver) {
      handOver.tenure().tell(Tenure.Command.HAND_OVER, ActorRef.noSender());
    } else if (message instanceof Returned returned) {
      onReturned(returned);
    } else if (message instanceof ActorIdentity identity
        && identity.correlationId() instanceof String id
        && id.startsWith(BATCH_ID_PREFIX)) {
      onIdentity(identity);
    } else {
      forward(message, getSender());
    }
  }

  @Override
  public void postStop() {
    stopIdentifying();
  }

  private void forward(Object message, ActorRef sender) {
    if (tenure == null || backlog.isEmpty()) {
      deliver(message, sender);
    } else {
      // Append the new message to the backlog, and deliver the oldest one instead. This preserves
      // the order, and the backlog does not grow.
      backlog.add(new Waiting(message, sender));
      Waiting oldest = backlog.remove();
      deliver(oldest.message(), oldest.sender());
    }
  }

  private void deliver(Object message, ActorRef sender) {
    if (tenure == null) {
      keep(new Waiting(message, sender));
    } else if (local == null || local.token() != locatedToken) {
      tenure.tell(message, sender);
    } else if (simulation == null || !simulation.takes(tenure, message, sender)) {
      if (!local.queue().offer(message, sender)) {
        keep(new Waiting(message, sender));
      }
    }
  }

  private void keep(Waiting waiting) {
    buffer.add(waiting);
    if (buffer.size() > bufferSize) {
      counters.dropped(buffer.remove().message(), Adapter.toTyped(getSelf()));
    } else {
      counters.buffered(1);
    }
  }

  private void onReturned(Returned returned) {
    backlog.add(new Waiting(returned.message(), getSender()));
    counters.buffered(1);
    if (identifying == null) {
      requestBatch();
    }
  }

  private void requestBatch() {
    stopIdentifying();
    if (tenure != null && !backlog.isEmpty()) {
      Identify identify = new Identify(BATCH_ID_PREFIX + batchNumber);
      tenure.tell(identify, getSelf());
      identifying =
          getContext()
              .getSystem()
              .scheduler()
              .scheduleWithFixedDelay(
                  IDENTIFY_INTERVAL,
                  IDENTIFY_INTERVAL,
                  tenure,
                  identify,
                  getContext().getDispatcher(),
                  getSelf());
    }
  }

  /** Stops repeating the {@link Identify}. Late replies to it are ignored from now on. */
  private void stopIdentifying() {
    batchNumber++;
    if (identifying != null) {
      identifying.cancel();
      identifying = null;
    }
  }

  private void onIdentity(ActorIdentity identity) {
    if (identity.getActorRef().isPresent()
        && identity.correlationId().equals(BATCH_ID_PREFIX + batchNumber)) {
      for (int left = Math.min(BATCH, backlog.size()); left > 0; left--) {
        Waiting waiting = backlog.remove();
        counters.buffered(-1);
        deliver(waiting.message(), waiting.sender());
      }
      requestBatch();
    }
  }

  private void onLocated(Located located) {
    if (located.location().isPresent()) {
      located.location().filter(at -> at.token() != endedToken).ifPresent(this::send);
    } else if (tenure != null) {
      forget("no active instance is known");
    }
  }

  private void send(Session.Location location) {
    locatedToken = location.token();
    tenure = getContext().provider().resolveActorRef(location.actorPath());
    counters.actsAt(location.actorPath());
    LOG.info(
        "Singleton '{}' acts at {}, {} messages were waiting",
        name,
        location.actorPath(),
        backlog.size() + buffer.size());
    for (int left = buffer.size(); left > 0; left--) {
      Waiting waiting = buffer.remove();
      counters.buffered(-1);
      forward(waiting.message(), waiting.sender());
    }
    requestBatch();
  }

  private void onEnded(Ended ended) {
    endedToken = ended.token();
    local = null;
    if (endedToken == locatedToken) {
      forget("its instance here has ended");
    }
  }

  private void forget(String why) {
    tenure = null;
    stopIdentifying();
    counters.actsAt(null);
    LOG.info("Singleton '{}': {}; messages wait until an instance is active", name, why);
  }
}
