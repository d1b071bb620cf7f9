package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Remembers removed members and replaced groups. A newcomer that is removed while it catches up
 * does not know that it was ever admitted. It keeps asking to join, and must not be admitted again.
 * Likewise, a node must not join a group that a restore or recovery has replaced. Thread-safe.
 */
@InternalApi
public final class FormerMembers {
  private record Directory(NodeId id, long incarnation) {}

  private final Set<Directory> admitted = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Proposal repaired;

  /** Records the group that has replaced this node's group. */
  void replacedBy(Proposal successor) {
    repaired = successor;
  }

  /** Whether the given group is known to have been replaced. */
  boolean isReplacedGroup(Proposal group) {
    Proposal successor = repaired;
    return successor != null && group.isReplacedBy(successor);
  }

  /**
   * Records the members of a committed configuration. Uncommitted configurations must not be
   * recorded: their entries may be truncated from the log, and the new member would then appear to
   * have been removed.
   */
  public void committed(Configuration members) {
    members.members().forEach(one -> admitted.add(new Directory(one.id(), one.incarnation())));
  }

  /**
   * Whether this process has seen the node as a member, and the current configuration no longer
   * contains the node.
   */
  public boolean wasRemoved(NodeId id, long incarnation, Configuration present) {
    return !present.has(id, incarnation) && admitted.contains(new Directory(id, incarnation));
  }
}
