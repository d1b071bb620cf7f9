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
 * Keeps the latest report of each node, and decides when a node counts as silent. Safety does not
 * depend on this decision, which only keeps the {@link Arbiter} from expelling a node needlessly.
 *
 * <p>The timeouts here restart at each election. Frequent elections could thus keep a dead node
 * from being expelled. To prevent that, each node also reports which nodes it has been unable to
 * reach for a long time. Elections do not reset that time. {@link Strangers} deals with nodes that
 * have never reported.
 */
final class ReportTracker {
  private record Heard(Report report, long atNanos) {}

  private final DowningTimes times;
  private final Map<ClusterNode, Heard> heard = new LinkedHashMap<>();
  private long sinceNanos;

  private boolean hasHeardAdmitted;

  /**
   * True if an admitted node has reported an outage: it lacked a lease for so long that a working
   * leader would have expelled it.
   */
  private boolean hadOutage;

  private long lastReportNanos;

  /** The last time at which reports began to arrive again after a period without any. */
  private long isolationEndNanos;

  /** The nodes that the {@link Roster} listed as admitted when reports last resumed. */
  private Set<ClusterNode> isolatedFrom = Set.of();

  ReportTracker(DowningTimes times) {
    this.times = times;
  }

  /** Restarts all timeouts, because the arbiter could not receive reports before this time. */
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

  /**
   * Returns true if the node has not reported for its lease duration plus {@link
   * DowningTimes#shortWaitNanos}.
   */
  boolean hasMissedRenewals(ClusterNode node, long nowNanos) {
    return isLate(node, times.shortWaitNanos(), nowNanos);
  }

  /**
   * Returns true if the node has not reported for its lease duration plus {@link
   * DowningTimes#longWaitNanos}, and has had time to reconnect.
   */
  boolean isSilent(ClusterNode node, long nowNanos) {
    return isLate(node, times.longWaitNanos(), nowNanos) && !mayReconnect(node, nowNanos);
  }

  /**
   * Returns true if the node has not reported since {@link #restart}, and has had time to
   * reconnect.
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

  /** The nodes whose latest report has this {@link HandOff} state. */
  List<ClusterNode> withHandOff(HandOff state) {
    return heard.values().stream()
        .map(Heard::report)
        .filter(report -> report.handOff() == state)
        .map(Report::node)
        .toList();
  }

  /**
   * Returns true if no node at all has reported for some time. The leader's own network may have
   * failed, and an expulsion would not help, because no node could take over the work.
   */
  private boolean isIsolated(long nowNanos) {
    return nowNanos - lastReportNanos >= Math.max(times.shortWaitNanos(), times.gapNanos());
  }

  /** Returns true while the node is still allowed time to reconnect after an outage. */
  private boolean mayReconnect(ClusterNode node, long nowNanos) {
    boolean followsOutage = (hadOutage || !hasHeardAdmitted) && !isComplete(nowNanos);
    boolean followsIsolation =
        isolatedFrom.contains(node) && nowNanos - isolationEndNanos < times.reconnectNanos();
    return isIsolated(nowNanos) || followsIsolation || followsOutage;
  }

  /**
   * Whether enough time has passed since {@link #restart} for every node to report, even after an
   * outage.
   */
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
