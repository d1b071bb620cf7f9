package io.pekkoraft.downing;

import io.pekkoraft.downing.ArbiterPort.Sign;
import io.pekkoraft.downing.DowningMessage.Report;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Finds the nodes in the {@link Roster} that appear to be dead. The {@link Arbiter} can expel them
 * without {@linkplain DowningTimes#longWaitNanos waiting for a running node to stop its work}. The
 * evidence can be wrong, so the arbiter always {@linkplain DowningTimes#shortWaitNanos waits for
 * message handlers to finish}.
 */
final class Evidence {
  private final DowningTimes times;
  private final ArbiterPort port;
  private final ReportTracker tracker;
  private boolean isDeserted;
  private long desertedNanos;

  Evidence(DowningTimes times, ArbiterPort port, ReportTracker tracker) {
    this.times = times;
    this.port = port;
    this.tracker = tracker;
  }

  void clear() {
    isDeserted = false;
  }

  /**
   * @param canSpare tests whether all groups keep their majority without a node. If a group needs
   *     the node, being unreachable is not enough for the node to count as dead
   */
  List<ClusterNode> dead(
      Roster roster,
      Map<ClusterNode, Report> recent,
      Predicate<ClusterNode> canSpare,
      long nowNanos) {
    List<ClusterNode> admitted = roster.admitted();
    long reporting = admitted.stream().filter(recent::containsKey).count();
    boolean allHaveRestarted = allHaveRestarted(reporting, roster, recent, nowNanos);
    // A refused connection suggests a crash, but a firewall can cause it too. So a refused
    // connection counts as evidence only while at least half of the nodes still report.
    boolean believesRefusals = 2 * reporting >= admitted.size();
    return admitted.stream()
        .filter(node -> tracker.hasMissedRenewals(node, nowNanos))
        .filter(node ->
            allHaveRestarted
                || isReplaced(node, roster, recent)
                || (tracker.isUnheard(node, nowNanos)
                    && isLost(node, admitted, recent)
                    && canSpare.test(node))
                || (believesRefusals && port.signOf(node) == Sign.REFUSES))
        .toList();
  }

  /**
   * Returns true if no reporting node can reach the given node, and at least one has been unable to
   * reach it for {@code stop-after}. The nodes measure this time, because the arbiter's own timer
   * restarts after an election or a pause of the leader.
   */
  private static boolean isLost(
      ClusterNode node, List<ClusterNode> admitted, Map<ClusterNode, Report> recent) {
    List<Report> reports = admitted.stream().map(recent::get).filter(Objects::nonNull).toList();
    return reports.stream().anyMatch(one -> one.lost().contains(node))
        && reports.stream().allMatch(one -> one.unreachable().contains(node));
  }

  /** Returns true if this node, rather than a successor at its address, is known to be running. */
  boolean runs(ClusterNode node, Roster roster, Map<ClusterNode, Report> recent) {
    return recent.containsKey(node)
        || (port.signOf(node) == Sign.ANSWERS && !isReplaced(node, roster, recent));
  }

  private boolean isReplaced(ClusterNode node, Roster roster, Map<ClusterNode, Report> recent) {
    return port.signOf(node) == Sign.REPLACED
        || recent.keySet().stream()
            .anyMatch(other -> other.address().equals(node.address()) && !roster.isExpelled(other));
  }

  /**
   * Detects that the whole Cluster has restarted at new addresses. This is assumed when, for some
   * time, reports arrive from a new Cluster but from no node that the roster has admitted.
   */
  private boolean allHaveRestarted(
      long reporting, Roster roster, Map<ClusterNode, Report> recent, long nowNanos) {
    boolean wasDeserted = isDeserted;
    isDeserted =
        reporting == 0
            && recent.values().stream()
                .anyMatch(
                    one -> !roster.isExpelled(one.node()) && !roster.admitsAny(one.members()));
    if (!wasDeserted) {
      desertedNanos = nowNanos;
    }
    return isDeserted
        && nowNanos - desertedNanos >= times.healWithinNanos() / 2 + times.shortWaitNanos();
  }
}
