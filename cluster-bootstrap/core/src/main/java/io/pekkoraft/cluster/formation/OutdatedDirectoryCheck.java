package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects that this data directory is outdated, because the group has since readmitted the node
 * with another directory. That happens if the node was once started without its volume.
 *
 * <p>A single member that reports another directory may just be lagging. But the entry that
 * admitted this directory was committed, so every majority includes a member that has the entry. If
 * a majority reports another directory, that directory must therefore have been admitted later.
 */
final class OutdatedDirectoryCheck {
  private final Identity self;
  private final String address;
  private final Set<NodeId> tellers = new HashSet<>();

  /**
   * @param address the address of this process. A member with the same id at another address is
   *     treated as another machine
   */
  OutdatedDirectoryCheck(Identity self, String address) {
    this.self = self;
    this.address = address;
  }

  /**
   * @param own the configuration in this member's log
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
