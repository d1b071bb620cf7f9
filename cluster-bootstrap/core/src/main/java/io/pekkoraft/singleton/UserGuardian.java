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
 * <p>An actor system that ends waits for these first, however long a handler of theirs takes, and
 * only then closes its remoting and stops what is below {@code /system}. So the session can renew
 * the lease of an instance there until it has stopped, whatever time limit of the shutdown is over.
 */
final class UserGuardian {
  private UserGuardian() {}

  /**
   * Pekko's typed systems have no method for it, as their guardian is the application's own.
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
