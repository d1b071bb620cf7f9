package io.pekkoraft.downing;

import io.pekkoraft.downing.DowningMessage.Report;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which nodes must restart if the {@link Arbiter} gets reports from nodes outside the
 * Cluster that it serves. Such a <em>foreign</em> node may be in a second Cluster. It may also have
 * joined through a seed node that failed before telling the other nodes about the join. A restart
 * is needed, because a node can join a Cluster only once.
 *
 * <p>Normally the foreign nodes restart. That does not help if the served Cluster has no Raft
 * voter. The voters are then foreign, and they are usually the seed nodes. So a restarted voter
 * would rejoin the foreign Cluster of the other voters, and be expelled again. In that case the
 * served nodes restart instead, provided that another Cluster is larger and has a majority of the
 * voters. The arbiter then serves that larger Cluster. That Cluster has voters, so this rule never
 * makes it restart in turn.
 */
final class SecondClusters {
  private final long patienceNanos;
  private final Map<ClusterNode, Long> sinceNanos = new HashMap<>();

  SecondClusters(long patienceNanos) {
    this.patienceNanos = patienceNanos;
  }

  void clear() {
    sinceNanos.clear();
  }

  /**
   * Returns the nodes to expel now, which are either some foreign nodes or all served nodes.
   *
   * @param served the nodes of the served Cluster, including those that no longer report
   * @param holders the recent reports of the nodes that are granted leases
   * @param foreign the recent reports of the foreign nodes that belong to the arbiter's epoch
   */
  List<ClusterNode> decide(
      List<ClusterNode> served,
      List<Report> holders,
      List<Report> foreign,
      Supplier<@Nullable Majorities> majorities,
      long nowNanos) {
    sinceNanos.keySet().retainAll(foreign.stream().map(Report::node).toList());
    foreign.forEach(one -> sinceNanos.putIfAbsent(one.node(), nowNanos));
    List<Report> overdue =
        foreign.stream()
            .filter(
                one -> nowNanos - sinceNanos.getOrDefault(one.node(), nowNanos) >= patienceNanos)
            .toList();
    Majorities groups = overdue.isEmpty() ? null : majorities.get();
    if (groups == null) {
      return List.of();
    }
    if (served.stream().noneMatch(groups::isVoter) && hasWinner(foreign, served, groups)) {
      return hasWinner(overdue, served, groups) ? served : List.of();
    }
    boolean servesVoter = holders.stream().map(Report::node).anyMatch(groups::isVoter);
    return overdue.stream()
        .map(Report::node)
        .filter(node -> servesVoter || !groups.isVoter(node))
        .toList();
  }

  /**
   * Returns true if one of the foreign Clusters has a majority of the voters, and more nodes than
   * the served Cluster.
   */
  private static boolean hasWinner(
      List<Report> foreign, List<ClusterNode> served, Majorities groups) {
    for (Report report : foreign) {
      Set<Long> uids = new HashSet<>(report.members());
      List<ClusterNode> cluster =
          foreign.stream().map(Report::node).filter(node -> uids.contains(node.uid())).toList();
      if (cluster.size() > served.size() && groups.areMostVoters(cluster)) {
        return true;
      }
    }
    return false;
  }
}
