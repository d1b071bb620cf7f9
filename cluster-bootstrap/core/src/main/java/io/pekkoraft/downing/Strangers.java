package io.pekkoraft.downing;

import io.pekkoraft.downing.DowningMessage.Report;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds <em>strangers</em>: nodes that have joined the Cluster but never ask the {@link Arbiter}
 * for a lease, usually because their list of Raft members is wrong. Sharding gives such a node
 * shards, which it cannot run. The node does not terminate by itself, because a wrong list of
 * members looks the same to it as an outage of the coordination group.
 *
 * <p>A misconfigured node can also form a coordination group of its own. That group sees all
 * healthy nodes as strangers, and must not expel them. So an arbiter with fewer than three lease
 * holders expels strangers only if the lease holders outnumber the strangers.
 */
final class Strangers {
  private static final int TRUSTED_HOLDERS = 3;

  private final long patienceNanos;
  private final Map<ClusterNode, Long> sinceNanos = new HashMap<>();

  Strangers(long patienceNanos) {
    this.patienceNanos = patienceNanos;
  }

  void clear() {
    sinceNanos.clear();
  }

  /**
   * Returns the strangers that have not reported for too long.
   *
   * @param holders the recent reports of the nodes that are granted leases
   * @param isMissing matches the nodes that could have reported, but have not
   */
  List<ClusterNode> overdue(List<Report> holders, Predicate<ClusterNode> isMissing, long nowNanos) {
    List<ClusterNode> named =
        holders.stream().flatMap(one -> one.strangers().stream()).distinct().toList();
    boolean isTrusted = holders.size() >= TRUSTED_HOLDERS || holders.size() > named.size();
    List<ClusterNode> missing = isTrusted ? named.stream().filter(isMissing).toList() : List.of();
    sinceNanos.keySet().retainAll(missing);
    missing.forEach(node -> sinceNanos.putIfAbsent(node, nowNanos));
    return missing.stream()
        .filter(node -> nowNanos - sinceNanos.getOrDefault(node, nowNanos) >= patienceNanos)
        .toList();
  }
}
