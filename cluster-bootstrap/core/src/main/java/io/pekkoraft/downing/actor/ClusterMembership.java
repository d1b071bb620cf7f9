package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.ClusterPort;
import io.pekkoraft.downing.NodeAgent;
import org.apache.pekko.actor.typed.ActorRef;

/** The {@link AgentActor}'s view of the Cluster. Simulations replace it with a fake. */
interface ClusterMembership extends ClusterPort {

  ClusterNode self();

  /** False if the node has another downing provider. */
  boolean logDecides();

  /** Returns true if another node was still up when this node last saw the membership. */
  boolean hasStayingMember();

  /** Returns true if {@code prepareForFullClusterShutdown} was called. Thread-safe. */
  boolean isPreparedForFullShutdown();

  /** The actor has to pass the events to {@link #onEvent}. */
  void subscribe(ActorRef<Object> actor);

  /** Called when the node's Cluster is known to be the served one. Causes further events. */
  default void onFirstLease(ActorRef<Object> actor) {}

  void onEvent(Object event, NodeAgent agent);
}
