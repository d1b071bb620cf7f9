package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.ClusterPort;
import io.pekkoraft.downing.NodeAgent;
import org.apache.pekko.actor.typed.ActorRef;

/** The Cluster as the {@link AgentActor} uses it. A stand-in replaces it on virtual time. */
interface ClusterMembership extends ClusterPort {

  ClusterNode self();

  /** False if the node has another downing provider. */
  boolean logDecides();

  /** Whether another member does not shut down, as far as this node knew while it was a member. */
  boolean hasStayingMember();

  /** Whether {@code prepareForFullClusterShutdown} was called. Any thread may ask. */
  boolean isPreparedForFullShutdown();

  /** The actor has to pass the events to {@link #onEvent}. */
  void subscribe(ActorRef<Object> actor);

  void onEvent(Object event, NodeAgent agent);
}
