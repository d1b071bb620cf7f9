package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.annotation.InternalApi;

/**
 * Recognises a newcomer that was removed while it was still catching up. It does not know that it
 * was ever admitted, so it goes on asking to join. Safe to use from any thread.
 */
@InternalApi
public final class FormerMembers {
  private record Directory(NodeId id, long incarnation) {}

  private final Set<Directory> admitted = ConcurrentHashMap.newKeySet();

  /** Only committed members count: an admission that was cut off the log is no removal. */
  public void committed(Configuration members) {
    members.members().forEach(one -> admitted.add(new Directory(one.id(), one.incarnation())));
  }

  /** Whether this process has seen it as a member, and it is none of the present ones. */
  public boolean wasRemoved(NodeId id, long incarnation, Configuration present) {
    return !present.has(id, incarnation) && admitted.contains(new Directory(id, incarnation));
  }
}
