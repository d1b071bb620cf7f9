package io.pekkoraft.singleton;

import io.pekkoraft.session.Session;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;

/**
 * Forwards each message for a singleton, unchanged and once, to the acting instance, and buffers
 * messages while none is known. It follows the session, which never goes back to an older tenure.
 * Tokens cannot tell that here, because they may begin lower in a group that was formed again.
 */
final class SingletonProxy extends AbstractBehavior<Object> {

  /** Where the name acts, as the session says. */
  record Located(Optional<Session.Location> location) {}

  /** Sent by a tenure of this process, before the session can report its location. */
  record Started(long token, InstanceQueue queue) implements NoSerializationVerificationNeeded {}

  /** Said by this process's own tenures: this one takes nothing any more. */
  record Ended(long token) {}

  /** Passed on to the tenure behind the messages that this proxy has received before. */
  record HandOver(ActorRef<Object> tenure) implements NoSerializationVerificationNeeded {}

  /** A message from the mailbox of a lost instance. */
  record Returned(Object message) implements NoSerializationVerificationNeeded {}

  private record Waiting(Object message, org.apache.pekko.actor.ActorRef sender) {}

  private final String name;
  private final SingletonCounters counters;
  private final int bufferSize;
  private final Queue<Waiting> buffer = new ArrayDeque<>();

  /** These are older than the buffer's messages, and the pause's budget has limited them. */
  private final Queue<Waiting> returned = new ArrayDeque<>();

  private long locatedToken;
  private long endedToken;
  private @Nullable ActorRef<Object> tenure;

  /** The instance in this process. Its messages skip the tenure, which saves a hop. */
  private @Nullable Started local;

  private SingletonProxy(
      ActorContext<Object> context, String name, int bufferSize, SingletonCounters counters) {
    super(context);
    this.name = name;
    this.counters = counters;
    this.bufferSize = bufferSize;
  }

  static Behavior<Object> create(String name, int bufferSize, SingletonCounters counters) {
    return Behaviors.setup(context -> new SingletonProxy(context, name, bufferSize, counters));
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Located.class, this::onLocated)
        .onMessage(Ended.class, this::onEnded)
        .onMessage(Started.class, this::onStarted)
        .onMessage(HandOver.class, this::onHandOver)
        .onMessage(Returned.class, this::onReturned)
        .onAnyMessage(this::onMessage)
        .build();
  }

  private Behavior<Object> onMessage(Object message) {
    deliver(message, Adapter.toClassic(getContext()).sender());
    return this;
  }

  private Behavior<Object> onHandOver(HandOver handOver) {
    handOver.tenure().tell(Tenure.Command.HAND_OVER);
    return this;
  }

  private Behavior<Object> onReturned(Returned one) {
    if (tenure != null) {
      return onMessage(one.message());
    }
    returned.add(new Waiting(one.message(), Adapter.toClassic(getContext()).sender()));
    counters.buffered(1);
    return this;
  }

  private void deliver(Object message, org.apache.pekko.actor.ActorRef sender) {
    if (tenure == null) {
      keep(new Waiting(message, sender));
    } else if (local == null || local.token() != locatedToken) {
      Adapter.toClassic(tenure).tell(message, sender);
    } else if (!local.queue().offer(message, sender)) {
      keep(new Waiting(message, sender));
    }
  }

  private void keep(Waiting waiting) {
    buffer.add(waiting);
    if (buffer.size() > bufferSize) {
      counters.dropped(buffer.remove().message(), getContext().getSelf());
    } else {
      counters.buffered(1);
    }
  }

  private Behavior<Object> onStarted(Started started) {
    local = started;
    return this;
  }

  private Behavior<Object> onLocated(Located located) {
    if (located.location().isEmpty()) {
      if (tenure != null) {
        forget("nobody is known to act");
      }
      return this;
    }
    Session.Location location = located.location().get();
    if (location.token() != endedToken) {
      send(location);
    }
    return this;
  }

  private void send(Session.Location location) {
    locatedToken = location.token();
    tenure = ActorRefResolver.get(getContext().getSystem()).resolveActorRef(location.actorPath());
    counters.actsAt(location.actorPath());
    getContext()
        .getLog()
        .info(
            "Singleton '{}' acts at {}, {} messages were waiting",
            name,
            location.actorPath(),
            returned.size() + buffer.size());
    flush(returned);
    flush(buffer);
  }

  private void flush(Queue<Waiting> queue) {
    for (int left = queue.size(); left > 0; left--) {
      Waiting waiting = queue.remove();
      counters.buffered(-1);
      deliver(waiting.message(), waiting.sender());
    }
  }

  private Behavior<Object> onEnded(Ended ended) {
    endedToken = ended.token();
    local = null;
    if (endedToken == locatedToken) {
      forget("its instance here has ended");
    }
    return this;
  }

  private void forget(String why) {
    tenure = null;
    counters.actsAt(null);
    getContext().getLog().info("Singleton '{}': {}; messages wait until somebody acts", name, why);
  }
}
