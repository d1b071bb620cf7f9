package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.ClusterPort;
import io.pekkoraft.downing.NodeAgent;
import org.apache.pekko.actor.typed.ActorRef;

/** The {@link AgentActor}'s view of the Cluster. Simulations replace it with a fake. */
interface ClusterMembership extends ClusterPort {

  ClusterNode self();

  /**
   * Whether the coordination group's log decides which nodes are downed. False if the node uses
   * another downing provider.
   */
  boolean logDecides();

  /** Returns true if another node was still up when this node last saw the membership. */
  boolean hasStayingMember();

  /** Returns true if {@code prepareForFullClusterShutdown} was called. Thread-safe. */
  boolean isPreparedForFullShutdown();

  /**
   * Subscribes an actor to the Cluster's events. The actor has to pass them to {@link #onEvent}.
   */
  void subscribe(ActorRef<Object> actor);

  /**
   * Called when the node gets its first lease, which proves that the coordination group serves this
   * node's Cluster. The given actor then receives events with the states of this node's singleton
   * managers.
   */
  default void onFirstLease(ActorRef<Object> actor) {}

  void onEvent(Object event, NodeAgent agent);
}
