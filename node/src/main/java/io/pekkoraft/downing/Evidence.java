package io.pekkoraft.downing;

import io.pekkoraft.downing.ArbiterPort.Sign;
import io.pekkoraft.downing.DowningMessage.Report;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Finds the admitted nodes whose work has evidently ended, and which therefore need no time to
 * stop. Evidence can be false, so it never replaces the short wait.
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
   * @param canSpare tests whether all groups keep their majority without a node. A needed node may
   *     be unreachable but still running
   */
  List<ClusterNode> dead(
      Roster roster,
      Map<ClusterNode, Report> recent,
      Predicate<ClusterNode> canSpare,
      long nowNanos) {
    List<ClusterNode> admitted = roster.admitted();
    long reporting = admitted.stream().filter(recent::containsKey).count();
    boolean allHaveRestarted = allHaveRestarted(reporting, roster, recent, nowNanos);
    // A firewall also refuses connections, so refusals must not expel most nodes at once.
    boolean believesRefusals = 2 * reporting >= admitted.size();
    return admitted.stream()
        .filter(node -> tracker.hasMissedRenewals(node, nowNanos))
        .filter(
            node ->
                allHaveRestarted
                    || isReplaced(node, roster, recent)
                    || (tracker.isUnheard(node, nowNanos)
                        && isLost(node, admitted, recent)
                        && canSpare.test(node))
                    || (believesRefusals && port.signOf(node) == Sign.REFUSES))
        .toList();
  }

  /**
   * Returns true if no reporting node reaches this node, and one has not reached it for {@code
   * stop-after}. Unlike the arbiter's own timer, the nodes' timers survive elections and pauses of
   * the leader.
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
   * Detects a full restart at new addresses: for some time, no admitted node reports while a new
   * Cluster does.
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
