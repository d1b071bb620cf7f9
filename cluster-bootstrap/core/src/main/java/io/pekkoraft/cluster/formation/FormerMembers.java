package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Recognises a newcomer that was removed while it was still catching up. It does not know that it
 * was ever admitted, so it goes on asking to join. Also recognises the members of a group that a
 * repair has replaced. Safe to use from any thread.
 */
@InternalApi
public final class FormerMembers {
  private record Directory(NodeId id, long incarnation) {}

  private final Set<Directory> admitted = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Proposal repaired;

  /** This node has left its group for one that took its place. */
  void replacedBy(Proposal successor) {
    repaired = successor;
  }

  /** Whether this process knows that another group took the place of this one. */
  boolean areOfReplaced(Proposal group) {
    Proposal successor = repaired;
    return successor != null && group.isReplacedBy(successor);
  }

  /** Only committed members count: an admission that was cut off the log is no removal. */
  public void committed(Configuration members) {
    members.members().forEach(one -> admitted.add(new Directory(one.id(), one.incarnation())));
  }

  /** Whether this process has seen it as a member, and it is none of the present ones. */
  public boolean wasRemoved(NodeId id, long incarnation, Configuration present) {
    return !present.has(id, incarnation) && admitted.contains(new Directory(id, incarnation));
  }
}
