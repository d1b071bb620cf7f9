package io.pekkoraft.singleton;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Starts actors below {@code /user}, beside those of the application.
 *
 * <p>A terminating actor system waits for these actors, however long their handlers take, before it
 * closes remoting and stops the actors below {@code /system}. So this process can keep renewing a
 * singleton's lease until the singleton's instance has stopped, even after the shutdown's timeouts
 * have expired.
 */
final class UserGuardian {
  private UserGuardian() {}

  /**
   * Starts a child of the user guardian. A typed actor system has no public method for this.
   *
   * @throws IllegalStateException if the actor system is ending
   */
  static <T> ActorRef<T> spawn(
      ActorSystem<?> system, Behavior<T> behavior, String name, DispatcherSelector dispatcher) {
    return Adapter.toTyped(
        ((ExtendedActorSystem) Adapter.toClassic(system))
            .provider()
            .guardian()
            .underlying()
            .attachChild(Adapter.props(() -> behavior, dispatcher), name, false));
  }
}
