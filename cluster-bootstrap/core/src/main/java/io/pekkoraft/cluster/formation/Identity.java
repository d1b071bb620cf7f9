package io.pekkoraft.cluster.formation;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.NodeId;

/**
 * Identifies a node and the group that it belongs to.
 *
 * @param cluster the name of the cluster
 * @param group the name of the group within the cluster
 * @param node the id of the node
 * @param incarnation the random id of the node's data directory
 */
@StableApi
public record Identity(String cluster, String group, NodeId node, long incarnation) {

  boolean sameGroup(Identity other) {
    return cluster.equals(other.cluster) && group.equals(other.group);
  }
}
