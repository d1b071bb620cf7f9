package io.pekkoraft.downing;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.downing.DowningMessage.Margin;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.Expulsion.Cause;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the nodes that the {@link Arbiter} has <em>barred</em>, which means that they get no more
 * leases. It decides when each of them may be expelled.
 *
 * <p>After the node's last lease has ended, its expulsion is delayed at least by the <em>short
 * wait</em> of {@link DowningTimes}, which lets the node's message handlers finish. This guarantee
 * depends only on the clocks. If the node may be running without knowing that it is barred, the
 * <em>long wait</em> applies, so that the node can also stop its streams and other work. If the
 * node has left the Cluster, the expulsion also waits for the <em>removal margin</em>, which is the
 * time for which a node may keep working after its removal. The margin is skipped if the node's
 * work is known to have ended.
 *
 * <p>Only the short wait applies to a node that Pekko has downed. This case must be quick: it
 * occurs whenever a node restarts at the same address, and no shard can start until the old node is
 * expelled.
 *
 * <p>A barred node stops its work but does not exit, so that the arbiter can lift the bar if a Raft
 * group later needs the node for its majority.
 */
final class BarredNodes {
  /**
   * @param atNanos the time at which the lease was granted, on the arbiter's clock
   * @param echoNanos the time at which the node sent its request for the lease, on the node's clock
   */
  private record Grant(long atNanos, long echoNanos) {}

  private final DowningTimes times;
  private final Map<ClusterNode, Cause> causes = new LinkedHashMap<>();
  private final Set<ClusterNode> withShortWait = new HashSet<>();
  private final Set<ClusterNode> proposed = new HashSet<>();
  private final Map<ClusterNode, Long> resignedNanos = new HashMap<>();
  private final Map<ClusterNode, Long> marginEndNanos = new HashMap<>();

  /** The nodes whose work is known to have ended, so that no removal margin applies. */
  private final Set<ClusterNode> ended = new HashSet<>();

  /**
   * The latest lease granted to each node. The map is kept across terms, because this member may be
   * re-elected before the leases that it granted have expired.
   */
  private final Map<ClusterNode, Grant> grants = new HashMap<>();

  BarredNodes(DowningTimes times) {
    this.times = times;
  }

  boolean has(ClusterNode node) {
    return causes.containsKey(node);
  }

  boolean hasResigned(ClusterNode node) {
    return resignedNanos.containsKey(node);
  }

  void add(ClusterNode node, Cause cause) {
    causes.putIfAbsent(node, cause);
    if (cause != Cause.SILENT && cause != Cause.CUT && cause != Cause.FOREIGN) {
      shortenWait(node);
    }
  }

  private void shortenWait(ClusterNode node) {
    if (has(node)) {
      withShortWait.add(node);
    }
  }

  /** Records that the node appears to have terminated, or has never had any work. */
  void onEnded(ClusterNode node) {
    if (has(node)) {
      withShortWait.add(node);
      ended.add(node);
    }
  }

  /**
   * Records a removal margin. The cause of the expulsion changes from {@code DOWNED} to {@code
   * LEFT}.
   */
  void onMargin(Margin margin, long nowNanos) {
    if (has(margin.node())) {
      causes.replace(margin.node(), Cause.DOWNED, Cause.LEFT);
      if (margin.leftNanos() > 0) {
        marginEndNanos.merge(
            margin.node(),
            nowNanos + margin.leftNanos(),
            (known, told) -> told - known > 0 ? told : known);
      }
    }
  }

  /** Lifts all bars. Called when a new term begins. */
  void clear() {
    causes.clear();
    withShortWait.clear();
    proposed.clear();
  }

  /** Lifts the bar of each matching node, unless its expulsion has already been proposed. */
  void liftIf(Predicate<ClusterNode> isNeeded) {
    for (ClusterNode node : List.copyOf(causes.keySet())) {
      if (!proposed.contains(node) && isNeeded.test(node)) {
        causes.remove(node);
        withShortWait.remove(node);
      }
    }
  }

  void forgetExpelled(Roster roster) {
    causes.keySet().removeIf(roster::isExpelled);
    withShortWait.retainAll(causes.keySet());
    proposed.retainAll(causes.keySet());
    resignedNanos.keySet().retainAll(causes.keySet());
    marginEndNanos.keySet().removeIf(roster::isExpelled);
    ended.retainAll(causes.keySet());
    grants.keySet().removeIf(node -> !roster.isAdmitted(node));
  }

  void onGrant(Report report, long nowNanos) {
    Grant before = grants.get(report.node());
    long echoNanos = report.sentNanos();
    if (before != null && before.echoNanos() - echoNanos > 0) {
      echoNanos = before.echoNanos();
    }
    grants.put(report.node(), new Grant(nowNanos, echoNanos));
  }

  /** Records that a node has given up its lease for good, which it does when its work has ended. */
  void onResigned(Report report, long nowNanos) {
    resignedNanos.putIfAbsent(report.node(), nowNanos);
    ended.add(report.node());
  }

  /**
   * Called when a node is refused a lease. If the node reports that its work has stopped, only the
   * short wait applies, unless a lease in flight could still restart that work.
   */
  void onRefusal(Report report) {
    Grant last = grants.get(report.node());
    long lastsNanos = times.electionNanos() + times.openNanos();
    if (report.hasStopped()
        && (last == null || report.sentNanos() - last.echoNanos() >= lastsNanos)) {
      shortenWait(report.node());
    }
  }

  /**
   * Returns the expulsions whose wait is over. From now on, {@link #liftIf} does not lift the bars
   * of these nodes.
   */
  List<Expulsion> due(Leadership present, long nowNanos) {
    List<Expulsion> due =
        causes.entrySet().stream()
            .filter(bar -> hasStopped(bar.getKey(), present, nowNanos))
            .map(bar -> new Expulsion(bar.getKey(), bar.getValue()))
            .toList();
    due.forEach(one -> proposed.add(one.node()));
    return due;
  }

  private boolean hasStopped(ClusterNode node, Leadership present, long nowNanos) {
    if (!ended.contains(node) && marginEndNanos.getOrDefault(node, nowNanos) - nowNanos > 0) {
      return false;
    }
    Long resigned = resignedNanos.get(node);
    if (resigned != null) {
      return nowNanos - resigned >= times.graceNanos();
    }
    long waitNanos = withShortWait.contains(node) ? times.shortWaitNanos() : times.longWaitNanos();
    // The leases that other leaders granted had ended before this election, unless the leadership
    // was transferred.
    long earlierNanos =
        present.byTransfer() ? Math.max(times.electionNanos(), present.earlierLeasesNanos()) : 0;
    Grant last = grants.get(node);
    return nowNanos - present.electedNanos() >= earlierNanos + waitNanos
        && (last == null || nowNanos - last.atNanos() >= times.electionNanos() + waitNanos);
  }
}
