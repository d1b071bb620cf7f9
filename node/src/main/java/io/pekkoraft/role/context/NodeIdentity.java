package io.pekkoraft.role.context;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;

/**
 * Identifies one run of a member.
 *
 * @param self the member's id
 * @param incarnation the id of its data directory
 * @param bootId a random number that is drawn at each start; never 0
 * @param configuration the members that the group was formed with
 * @param witness true if the member stores neither commands nor state, and so may never lead
 */
public record NodeIdentity(
    GroupIdentity group,
    NodeId self,
    long incarnation,
    long bootId,
    Configuration configuration,
    boolean witness) {

  /** Creates the identity of a founding member. */
  public NodeIdentity(
      GroupIdentity group,
      NodeId self,
      long incarnation,
      long bootId,
      Configuration configuration) {
    this(group, self, incarnation, bootId, configuration, configuration.isWitness(self));
  }
}
