package io.pekkoraft.failover.busy;

import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;

/**
 * The two releases in which an application moves from Pekko's Cluster Singleton to {@link
 * RaftSingleton}. {@code docs/singleton.md} shows this code.
 */
final class RollingMove {
  private RollingMove() {}

  // docs: begin move
  static <M> ActorRef<M> firstRelease(ActorSystem<?> system, RaftSingletonActor<M> actor) {
    Behavior<M> forwarder =
        Behaviors.setup(context -> {
          // Pekko runs this only after the previous instance has stopped.
          ActorRef<M> proxy = RaftSingleton.get(system).init(actor);
          return Behaviors.receiveMessage(message -> {
            proxy.tell(message);
            return Behaviors.same();
          });
        });
    return ClusterSingleton.get(system).init(SingletonActor.of(forwarder, actor.name()));
  }

  static <M> ActorRef<M> secondRelease(ActorSystem<?> system, RaftSingletonActor<M> actor) {
    firstRelease(system, actor); // for the nodes that still run the first release
    return RaftSingleton.get(system).init(actor);
  }
  // docs: end
}
