package io.pekkoraft.singleton;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterSettings;

/**
 * Applies Pekko's {@code min-nr-of-members} to the singletons of {@link RaftClusterSingleton}.
 * Without that setting, a process offers to host a singleton without waiting for the Cluster,
 * because the process may never join one.
 */
final class MinimumMembers {
  private MinimumMembers() {}

  static boolean isSet(ActorSystem<?> system) {
    if (!system.classicSystem().settings().HasCluster()) {
      return false;
    }
    ClusterSettings settings = Cluster.get(system).settings();
    return settings.MinNrOfMembers() > 1 || settings.MinNrOfMembersOfRole().nonEmpty();
  }

  /**
   * Runs the action once this node is {@code Up} or {@code WeaklyUp}. Both states show that the
   * minimum is reached. {@code WeaklyUp} must count, because without a downing provider new nodes
   * remain in that state after another node has crashed.
   */
  static Behavior<ClusterEvent.MemberEvent> await(Runnable action) {
    return Behaviors.setup(context -> {
      Cluster cluster = Cluster.get(context.getSystem());
      cluster.subscribe(
          Adapter.toClassic(context.getSelf()),
          ClusterEvent.initialStateAsEvents(),
          ClusterEvent.MemberUp.class,
          ClusterEvent.MemberWeaklyUp.class);
      return Behaviors.receiveMessage(event -> {
        if (!event.member().uniqueAddress().equals(cluster.selfUniqueAddress())) {
          return Behaviors.same();
        }
        action.run();
        // Do not stop the actor, because Cluster events that are still on their way to it
        // would be logged as dead letters.
        return Behaviors.ignore();
      });
    });
  }
}
