package io.pekkoraft.downing;

import io.pekkoraft.downing.DowningMessage.Report;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the nodes whose work stays stopped although the {@link Arbiter} grants them leases. This
 * happens when the arbiter's replies are lost or arrive too late. Pekko may consider such a node
 * healthy, and then does not move its shards to other nodes. A node that receives a lease only now
 * and then still counts as stopped.
 */
final class StoppedNodes {
  private final long patienceNanos;
  private final Map<ClusterNode, Long> sinceNanos = new HashMap<>();

  StoppedNodes(long patienceNanos) {
    this.patienceNanos = patienceNanos;
  }

  void clear() {
    sinceNanos.clear();
  }

  /**
   * Returns the nodes that have been stopped for too long while most others ran.
   *
   * @param holders the recent reports of the nodes that are granted leases
   */
  List<ClusterNode> overdue(List<Report> holders, Roster roster, long nowNanos) {
    List<ClusterNode> stopped =
        holders.stream().filter(Report::lacksLease).map(Report::node).toList();
    if (2 * holders.stream().filter(StoppedNodes::works).count() <= holders.size()) {
      clear(); // With so many nodes affected, the fault may be the leader's.
      return List.of();
    }
    // Missing reports do not reset a node's timer, because a bad link loses reports too.
    sinceNanos.keySet().removeIf(node -> !roster.isAdmitted(node));
    holders.stream().filter(StoppedNodes::works).map(Report::node).forEach(sinceNanos::remove);
    stopped.forEach(node -> sinceNanos.putIfAbsent(node, nowNanos));
    return stopped.stream()
        .filter(node -> nowNanos - sinceNanos.getOrDefault(node, nowNanos) >= patienceNanos)
        .toList();
  }

  private static boolean works(Report report) {
    return !report.lacksLease() && !report.isMostlyPaused();
  }
}
