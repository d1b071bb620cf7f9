package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The identity and initial members of a group. The group exists once all those members have
 * promised to form it.
 *
 * @param group the names of the cluster and the group, and the group's random incarnation
 * @param configuration the first members, with the incarnations of their data directories, and a
 *     placeholder for each node that the proposal {@link #invites}
 */
@InternalApi
public record Proposal(GroupIdentity group, Configuration configuration) {

  /** Whether the proposal includes the node with exactly this incarnation. */
  public boolean admits(NodeId id, long incarnation) {
    var member = configuration.member(id);
    return member != null && member.incarnation() == incarnation;
  }

  /**
   * Whether the node is invited to join this group automatically, after it has set aside its data
   * from the group that this one replaces. Nodes are invited when only some of their groups are
   * restored or recovered, so that they can keep the data of their other groups.
   */
  public boolean invites(NodeId id) {
    return admits(id, 0);
  }

  /** Whether the group was formed, recovered or restored with a single member. */
  boolean hasSoleFounder() {
    return founders().size() == 1;
  }

  /** Returns the initial members, without the placeholders for invited nodes. */
  List<Member> founders() {
    return configuration.members().stream().filter(Member::hasJoined).toList();
  }

  /**
   * Returns whether the other group took the place of this one. Two restores of one backup in the
   * same second create two groups with the same identity. In that case, the group whose founder has
   * the higher incarnation wins.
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
