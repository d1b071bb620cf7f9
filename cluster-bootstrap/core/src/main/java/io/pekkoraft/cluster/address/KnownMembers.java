package io.pekkoraft.cluster.address;

import io.pekkoraft.log.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which address to trust for each member. An address counts as confirmed only if the member
 * itself has announced it since this process started. If two processes claim the same node id, the
 * one that was known first is kept until it stops answering. Not thread-safe.
 */
public final class KnownMembers {
  private final Introduction self;
  private final Set<NodeId> listed;
  private final boolean joins;
  private final Map<NodeId, Introduction> confirmed = new HashMap<>();
  private final Map<NodeId, Introduction> disputing = new HashMap<>();
  private final Map<NodeId, Long> admitted = new HashMap<>();

  /**
   * @param self this process
   * @param listed the configured members
   * @param joins true if this process joins existing groups. Until it knows the members of any
   *     group, it also accepts nodes that the configuration does not list
   */
  public KnownMembers(Introduction self, Set<NodeId> listed, boolean joins) {
    this.self = self;
    this.listed = new TreeSet<>(listed);
    this.joins = joins;
  }

  /**
   * Records a member's incarnation. From now on, a process that claims this member's id is rejected
   * if it has a different data directory.
   */
  public void admit(NodeId member, long incarnation) {
    admitted.put(member, incarnation);
    Introduction known = confirmed.get(member);
    if (known != null && !Incarnation.isSameDirectory(known.incarnation(), incarnation)) {
      confirmed.remove(member);
    }
  }

  /** Checks and records a received introduction. */
  public IntroductionResult hear(Introduction who) {
    NodeId node = who.node();
    if (!who.cluster().equals(self.cluster())) {
      return new IntroductionResult.Stranger(
          who, "belongs to the cluster '" + who.cluster() + "' (pekko-raft.node.cluster)");
    }
    if (node == null || who.sameProcess(self)) {
      return new IntroductionResult.Nothing();
    }
    if (node.equals(self.node())) {
      return new IntroductionResult.DuplicateProcess(who);
    }
    Long expected = admitted.get(node);
    if (expected == null && !listed.contains(node) && !(joins && admitted.isEmpty())) {
      return new IntroductionResult.Stranger(
          who, "is '" + node + "', which is neither a member nor in pekko-raft.node.members");
    }
    if (expected != null && !Incarnation.isSameDirectory(expected, who.incarnation())) {
      return new IntroductionResult.Stranger(
          who,
          "is '"
              + node
              + "' with another data directory, not that of the group's member (incarnation "
              + Long.toHexString(who.incarnation())
              + ", not "
              + Long.toHexString(expected)
              + "): pekko-raft.node.id or pekko-raft.node.data-dir is wrong there");
    }
    return place(node, who);
  }

  private IntroductionResult place(NodeId node, Introduction who) {
    Introduction present = confirmed.get(node);
    if (present == null || present.address().equals(who.address())) {
      confirmed.put(node, who);
      return present == null || !present.sameProcess(who)
          ? new IntroductionResult.Member(who)
          : new IntroductionResult.Nothing();
    }
    if (present.sameProcess(who)) {
      return new IntroductionResult.Nothing();
    }
    disputing.put(node, who);
    return new IntroductionResult.Disputed(who, present);
  }

  /**
   * Ends a dispute between two processes that claim the same node id, if {@code answered} comes
   * from the one that was known first. That process keeps the id. Returns the rejected newcomer, or
   * null if no dispute was ended.
   */
  public @Nullable Introduction settle(Introduction answered) {
    NodeId node = answered.node();
    Introduction present = node == null ? null : confirmed.get(node);
    return present != null && present.sameProcess(answered) ? disputing.remove(node) : null;
  }

  /**
   * Ends a dispute in favour of the newcomer, because the known process has not answered.
   *
   * @return the newcomer, or null if the dispute was already settled
   */
  public @Nullable Introduction replace(NodeId node) {
    Introduction newcomer = disputing.remove(node);
    if (newcomer != null) {
      confirmed.put(node, newcomer);
    }
    return newcomer;
  }

  /** Whether all other listed members have confirmed their addresses since this process started. */
  public boolean complete() {
    if (joins && confirmed.isEmpty()) {
      return false;
    }
    for (NodeId member : listed) {
      if (!member.equals(self.node()) && !confirmed.containsKey(member)) {
        return false;
      }
    }
    return true;
  }
}
