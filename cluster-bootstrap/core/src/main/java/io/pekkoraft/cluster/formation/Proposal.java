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
 * @param configuration its first members, with the incarnations of their data directories
 */
@InternalApi
public record Proposal(GroupIdentity group, Configuration configuration) {

  /** True if the member is in it with this very data directory. */
  public boolean admits(NodeId id, long incarnation) {
    var member = configuration.member(id);
    return member != null && member.incarnation() == incarnation;
  }

  /**
   * Returns whether the other group took the place of this one. Two restores of one backup in the
   * same second give the same identity: then the random incarnations of their founders decide.
   */
  boolean isReplacedBy(Proposal other) {
    if (!group.equals(other.group)) {
      return group.isReplacedBy(other.group);
    }
    List<Member> own = configuration.members();
    List<Member> others = other.configuration.members();
    return own.size() == 1
        && others.size() == 1
        && own.get(0).incarnation() < others.get(0).incarnation();
  }
}
