package io.pekkoraft.downing;

import io.pekkoraft.downing.DowningMessage.HandOff;
import io.pekkoraft.downing.DowningMessage.Report;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The latest report of each node, and the rule for when a node counts as silent. Safety does not
 * depend on this rule: it only keeps the arbiter from giving up on a node too early.
 */
final class Attendance {
  private record Heard(Report report, long atNanos) {}

  private final DowningTimes times;
  private final Map<ClusterNode, Heard> heard = new LinkedHashMap<>();
  private long sinceNanos;

  private boolean hasHeardAdmitted;

  /**
   * Whether a node has stayed admitted through a pause for which a leader would have expelled it.
   */
  private boolean hadOutage;

  private long lastReportNanos;

  /** When the arbiter last stopped being isolated, and the nodes that were admitted then. */
  private long isolationEndNanos;

  private Set<ClusterNode> isolatedFrom = Set.of();

  Attendance(DowningTimes times) {
    this.times = times;
  }

  /** The arbiter could not listen before this time, so earlier silence does not count. */
  void restart(long nowNanos) {
    heard.clear();
    sinceNanos = nowNanos;
    lastReportNanos = nowNanos;
    hasHeardAdmitted = false;
    hadOutage = false;
  }

  void hear(Report report, Roster roster, long nowNanos) {
    if (isIsolated(nowNanos)) {
      isolationEndNanos = nowNanos;
      isolatedFrom = new HashSet<>(roster.admitted());
    }
    lastReportNanos = nowNanos;
    boolean isAdmitted = roster.isAdmitted(report.node());
    Heard before = heard.get(report.node());
    hasHeardAdmitted |= isAdmitted;
    hadOutage |= isAdmitted && report.hadOutage();
    if (before == null || report.sentNanos() - before.report().sentNanos() >= 0) {
      heard.put(report.node(), new Heard(report, nowNanos));
    }
  }

  /** The reports that are recent enough to act on. */
  Map<ClusterNode, Report> recent(long nowNanos) {
    Map<ClusterNode, Report> recent = new LinkedHashMap<>();
    for (Heard one : heard.values()) {
      if (nowNanos - one.atNanos() < times.electionNanos()) {
        recent.put(one.report().node(), one.report());
      }
    }
    return recent;
  }

  /** Whether the node has not reported for the short wait, after the end of its lease. */
  boolean hasMissedRenewals(ClusterNode node, long nowNanos) {
    return isLate(node, times.shortWaitNanos(), nowNanos);
  }

  /** The same for the long wait, and for the time to reconnect if there was an outage. */
  boolean isSilent(ClusterNode node, long nowNanos) {
    return isLate(node, times.longWaitNanos(), nowNanos) && !mayReconnect(node, nowNanos);
  }

  /**
   * Whether the arbiter has not heard the node since it began to listen, and need not expect it.
   */
  boolean isUnheard(ClusterNode node, long nowNanos) {
    return !heard.containsKey(node) && !mayReconnect(node, nowNanos);
  }

  private boolean isLate(ClusterNode node, long waitNanos, long nowNanos) {
    Heard last = heard.get(node);
    return last == null
        ? nowNanos - sinceNanos >= waitNanos
        : nowNanos - last.atNanos() >= times.electionNanos() + waitNanos;
  }

  /** Whether the latest report of such a node is of 0.3.0. */
  boolean hasHeardOlder(Predicate<ClusterNode> which) {
    return heard.values().stream()
        .anyMatch(one -> !one.report().canWait() && which.test(one.report().node()));
  }

  /** The nodes whose latest report has this state. */
  List<ClusterNode> withHandOff(HandOff state) {
    return heard.values().stream()
        .map(Heard::report)
        .filter(report -> report.handOff() == state)
        .map(Report::node)
        .toList();
  }

  /**
   * Whether no node at all reports. A leader outside the Cluster cannot tell that from a failure of
   * its own network, and no node is waiting to take work over.
   */
  private boolean isIsolated(long nowNanos) {
    return nowNanos - lastReportNanos >= Math.max(times.shortWaitNanos(), times.gapNanos());
  }

  /** Connections take time to come back after an outage. */
  private boolean mayReconnect(ClusterNode node, long nowNanos) {
    boolean followsOutage = (hadOutage || !hasHeardAdmitted) && !isComplete(nowNanos);
    boolean followsIsolation =
        isolatedFrom.contains(node) && nowNanos - isolationEndNanos < times.reconnectNanos();
    return isIsolated(nowNanos) || followsIsolation || followsOutage;
  }

  /** Whether every node has had the time to report, even after an outage. */
  boolean isComplete(long nowNanos) {
    return nowNanos - sinceNanos >= times.reconnectNanos();
  }

  /** The UIDs of the nodes that any report mentions. */
  Set<Long> mentioned() {
    Set<Long> all = new HashSet<>();
    heard.values().forEach(one -> one.report().mentioned().forEach(all::add));
    return all;
  }

  void forgetSilentExcept(Predicate<ClusterNode> kept, long nowNanos) {
    List.copyOf(heard.keySet()).stream()
        .filter(node -> !kept.test(node) && hasMissedRenewals(node, nowNanos))
        .forEach(heard::remove);
  }
}
