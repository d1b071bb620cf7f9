package io.pekkoraft.role.context;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;

/**
 * Who this node is, in this run.
 *
 * @param group the group
 * @param self its name
 * @param incarnation identity of its data directory
 * @param bootId a random number that is drawn at each start; never 0
 * @param configuration the members that the group was formed with
 * @param witness true if it keeps neither commands nor a state, and so may never lead
 */
public record NodeIdentity(
    GroupIdentity group,
    NodeId self,
    long incarnation,
    long bootId,
    Configuration configuration,
    boolean witness) {

  /** One of those that the group was formed with. */
  public NodeIdentity(
      GroupIdentity group,
      NodeId self,
      long incarnation,
      long bootId,
      Configuration configuration) {
    this(group, self, incarnation, bootId, configuration, configuration.isWitness(self));
  }
}
