package io.pekkoraft.transport;

import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The decisions about singletons that the test kit takes in a simulated process. The kit's actor
 * provider implements this interface.
 */
@InternalApi
public interface SimulationHooks {

  /** Returns the hooks of a simulated actor system, or null for any other system. */
  static @Nullable SimulationHooks of(ClassicActorSystemProvider system) {
    return ((ExtendedActorSystem) system.classicSystem()).provider()
            instanceof SimulationHooks hooks
        ? hooks
        : null;
  }

  /**
   * Shows the test a message from a proxy to the singleton in the same process.
   *
   * @param recipient the actor to which the proxy of another process would send the message
   * @return true if the test has taken the message, so that the caller must not deliver it
   */
  boolean takes(ActorRef recipient, Object message, ActorRef sender);

  /** Returns a number that chooses among equally good hosts. Production uses 0. */
  int hostChoice();

  /**
   * Tells the test that this process may host a singleton.
   *
   * @param token returns the token of the instance in this process, unless there is none or it is
   *     paused
   * @param handOver begins to move that instance to another process
   */
  void mayHost(String singleton, Supplier<OptionalLong> token, Runnable handOver);
}
