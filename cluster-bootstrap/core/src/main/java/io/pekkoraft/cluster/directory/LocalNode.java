package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.log.NodeId;

/**
 * The identity of this node, which all its groups share.
 *
 * @param cluster the name of the cluster
 * @param incarnation the identity of the node's data directory
 * @param witness true if the node stores neither commands nor state
 */
public record LocalNode(String cluster, NodeId id, long incarnation, boolean witness) {

  /** Returns the identity of this node's member of a group. */
  Identity in(String group, long asIncarnation) {
    return new Identity(cluster, group, id, asIncarnation);
  }
}
