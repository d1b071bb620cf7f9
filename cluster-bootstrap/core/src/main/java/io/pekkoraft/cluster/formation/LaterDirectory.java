package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds out that the group has readmitted this member with another data directory since it last ran
 * on this one, as happens when a volume is not mounted for one start.
 *
 * <p>A single member that says so may lag behind. A majority cannot, because the admission of this
 * directory was committed.
 */
final class LaterDirectory {
  private final Identity self;
  private final String address;
  private final Set<NodeId> tellers = new HashSet<>();

  /**
   * @param address of this process; a member of this name elsewhere is another machine
   */
  LaterDirectory(Identity self, String address) {
    this.self = self;
    this.address = address;
  }

  /**
   * @param own the members by this node's log
   */
  boolean isProvenBy(MembersReply reply, Configuration own) {
    Member known = reply.members().member(self.node());
    if (known != null
        && known.incarnation() != self.incarnation()
        && known.address().equals(address)) {
      tellers.add(reply.teller().node());
    } else {
      tellers.remove(reply.teller().node());
    }
    return own.isMajority(tellers::contains);
  }
}
