package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The group that is to be, and, once all its members have promised it, is.
 *
 * @param group its names and the random incarnation drawn for it
 * @param configuration its first members, with the incarnations of their data directories. A group
 *     that was repaired alone also has a placeholder for each node that it {@link #invites}
 */
@InternalApi
public record Proposal(GroupIdentity group, Configuration configuration) {

  /** True if the member is in it with this very data directory. */
  public boolean admits(NodeId id, long incarnation) {
    var member = configuration.member(id);
    return member != null && member.incarnation() == incarnation;
  }

  /**
   * Whether the node is to set aside what it has of a replaced group, and to join this one. That is
   * so if the other groups of the node were left as they are.
   */
  public boolean invites(NodeId id) {
    return admits(id, 0);
  }

  /** Whether one member began the group, by a formation, a recovery or a restore. */
  boolean hasSoleFounder() {
    return founders().size() == 1;
  }

  /** Returns the members that began the group. */
  List<Member> founders() {
    return configuration.members().stream().filter(Member::hasJoined).toList();
  }

  /**
   * Returns whether the other group took the place of this one. Two restores of one backup in the
   * same second give the same identity: then the random incarnations of their founders decide.
   */
  boolean isReplacedBy(Proposal other) {
    if (!group.equals(other.group)) {
      return group.isReplacedBy(other.group);
    }
    List<Member> own = founders();
    List<Member> others = other.founders();
    return own.size() == 1
        && others.size() == 1
        && own.get(0).incarnation() < others.get(0).incarnation();
  }
}
