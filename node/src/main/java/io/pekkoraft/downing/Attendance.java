package io.pekkoraft.downing;

import io.pekkoraft.downing.DowningMessage.Report;
import java.util.HashSet;
import java.util.LinkedHashMap;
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

  boolean isSilent(ClusterNode node, long nowNanos) {
    Heard last = heard.get(node);
    boolean isLate =
        last == null ? nowNanos - sinceNanos >= times.windDownNanos() : isOverdue(last, nowNanos);
    return isLate && !mayReconnect(node, nowNanos);
  }

  /**
   * Whether no node at all reports. A leader outside the Cluster cannot tell that from a failure of
   * its own network, and no node is waiting to take work over.
   */
  private boolean isIsolated(long nowNanos) {
    return nowNanos - lastReportNanos >= times.windDownNanos();
  }

  /** Connections take time to come back after an outage, but not to a process that was replaced. */
  private boolean mayReconnect(ClusterNode node, long nowNanos) {
    boolean followsOutage = (hadOutage || !hasHeardAdmitted) && !isComplete(nowNanos);
    boolean followsIsolation =
        isolatedFrom.contains(node) && nowNanos - isolationEndNanos < times.reconnectNanos();
    return (isIsolated(nowNanos) || followsIsolation || followsOutage)
        && heard.keySet().stream()
            .noneMatch(other -> !other.equals(node) && other.address().equals(node.address()));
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
    heard.values().removeIf(one -> isOverdue(one, nowNanos) && !kept.test(one.report().node()));
  }

  private boolean isOverdue(Heard last, long nowNanos) {
    return nowNanos - last.atNanos() >= times.electionNanos() + times.windDownNanos();
  }
}
