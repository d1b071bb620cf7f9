package io.pekkoraft.cluster.address;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Supplies the addresses of all Pekko Cluster nodes, whatever their status. A node that the Cluster
 * considers unreachable may still be reachable from this process.
 */
public final class ClusterCandidates implements Candidates {
  private final ActorSystem<?> system;
  private final String role;

  /**
   * @param role the Cluster role that a node must have; empty for all nodes
   */
  public ClusterCandidates(ActorSystem<?> system, String role) {
    this.system = system;
    this.role = role;
  }

  @Override
  public CompletionStage<Set<String>> look() {
    Set<String> addresses = new HashSet<>();
    for (Member member : Cluster.get(system).state().getMembers()) {
      if (role.isEmpty() || member.hasRole(role)) {
        addresses.add(member.address().toString());
      }
    }
    return CompletableFuture.completedFuture(addresses);
  }
}
