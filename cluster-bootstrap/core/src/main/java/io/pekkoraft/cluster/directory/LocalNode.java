package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.log.NodeId;

/**
 * Which node a process is, in all groups that it is a member of.
 *
 * @param cluster name of the cluster
 * @param incarnation identity of its data directory
 * @param witness true if that has neither commands nor states
 */
public record LocalNode(String cluster, NodeId id, long incarnation, boolean witness) {

  /** The node as a member of a group. */
  Identity in(String group, long asIncarnation) {
    return new Identity(cluster, group, id, asIncarnation);
  }
}
