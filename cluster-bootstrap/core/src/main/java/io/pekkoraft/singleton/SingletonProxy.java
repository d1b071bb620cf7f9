package io.pekkoraft.singleton;

import io.pekkoraft.session.Session;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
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

  /** Said by this process's own tenures: this one takes nothing any more. */
  record Ended(long token) {}

  private final String name;
  private final SingletonCounters counters;
  private final MessageBuffer buffer;
  private long locatedToken;
  private long endedToken;
  private @Nullable ActorRef<Object> tenure;

  private SingletonProxy(
      ActorContext<Object> context, String name, int bufferSize, SingletonCounters counters) {
    super(context);
    this.name = name;
    this.counters = counters;
    buffer = new MessageBuffer(bufferSize, message -> true, this::dropped);
  }

  static Behavior<Object> create(String name, int bufferSize, SingletonCounters counters) {
    return Behaviors.setup(context -> new SingletonProxy(context, name, bufferSize, counters));
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Located.class, this::onLocated)
        .onMessage(Ended.class, this::onEnded)
        .onAnyMessage(this::onMessage)
        .build();
  }

  private Behavior<Object> onMessage(Object message) {
    if (tenure != null) {
      tenure.tell(message);
    } else {
      counters.buffered(1);
      buffer.add(message);
    }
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
    ActorRef<Object> found =
        ActorRefResolver.get(getContext().getSystem()).resolveActorRef(location.actorPath());
    tenure = found;
    counters.actsAt(location.actorPath());
    getContext()
        .getLog()
        .info(
            "Singleton '{}' acts at {}, {} messages were waiting",
            name,
            location.actorPath(),
            buffer.size());
    buffer.drainTo(
        message -> {
          counters.buffered(-1);
          found.tell(message);
        });
  }

  private Behavior<Object> onEnded(Ended ended) {
    endedToken = ended.token();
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

  private void dropped(Object message) {
    counters.buffered(-1);
    counters.dropped(message, "in the proxy", getContext().getSelf());
  }
}
