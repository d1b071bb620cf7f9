package io.pekkoraft.downing;

import io.pekkoraft.downing.CutRule.Link;
import io.pekkoraft.downing.DowningMessage.Report;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long the links between nodes have been broken, and applies {@link CutRule} in time.
 */
final class BrokenLinks {
  private static final int MAX_NAMED = 10;

  private final long healWithinNanos;
  private final long longestStepNanos;

  /** How long each link has been broken while both of its nodes reported. */
  private final Map<Link, Long> agesNanos = new LinkedHashMap<>();

  private long decidedNanos;
  private boolean stuck;
  private String description = "";

  /**
   * @param longestStepNanos a longer time between two decisions was a pause, or another leader's
   */
  BrokenLinks(long healWithinNanos, long longestStepNanos) {
    this.longestStepNanos = longestStepNanos;
    this.healWithinNanos = healWithinNanos;
  }

  void clear() {
    agesNanos.clear();
    stuck = false;
    description = "";
  }

  /** Names the links of the latest decision for as long as any link is broken. */
  String describe() {
    return description;
  }

  /** Whether a cut has lasted too long, and every way to end it would cost a majority. */
  boolean isStuck() {
    return stuck;
  }

  /**
   * Returns the nodes to expel now.
   *
   * @param reports of the nodes that are granted leases, the oldest node first
   * @param isAbsent true of an admitted node that has no recent report
   * @param isStranger true of a member that has never asked for a lease
   */
  List<ClusterNode> decide(
      List<Report> reports,
      Predicate<ClusterNode> isAbsent,
      Predicate<ClusterNode> isStranger,
      Supplier<@Nullable Majorities> majorities,
      long nowNanos) {
    List<ClusterNode> holders = reports.stream().map(Report::node).toList();
    Set<ClusterNode> holderSet = new HashSet<>(holders);
    long stepNanos = Math.min(nowNanos - decidedNanos, longestStepNanos);
    Set<Link> broken = new HashSet<>();
    Set<Link> suspended = new HashSet<>();
    for (Report report : reports) {
      for (ClusterNode other : report.unreachable()) {
        Link link = new Link(report.node(), other);
        if (holderSet.contains(other) || isStranger.test(other)) {
          broken.add(link);
          agesNanos.merge(link, 0L, (age, zero) -> age + stepNanos);
        } else if (isAbsent.test(other)) {
          suspended.add(link);
        }
      }
    }
    decidedNanos = nowNanos;
    // A gap in a node's reports does not restart the time of a link, because a bad one has gaps.
    agesNanos.keySet().stream().filter(link -> isAbsent.test(link.from())).forEach(suspended::add);
    agesNanos.keySet().removeIf(link -> !broken.contains(link) && !suspended.contains(link));
    if (broken.isEmpty()) {
      stuck = false;
      description = "";
    }
    Majorities known = broken.isEmpty() ? null : majorities.get();
    if (known == null || brokenFor(broken, healWithinNanos).isEmpty()) {
      return List.of();
    }
    // The nodes notice one cut at different times, so somewhat younger links belong to it too.
    List<Link> lasting = brokenFor(broken, healWithinNanos / 2);
    List<ClusterNode> strangers = lasting.stream().map(Link::to).filter(isStranger).toList();
    Set<ClusterNode> withoutLease =
        reports.stream().filter(Report::lacksLease).map(Report::node).collect(Collectors.toSet());
    List<ClusterNode> chosen =
        strangers.isEmpty() ? CutRule.fewest(holders, withoutLease, lasting, known) : strangers;
    stuck = chosen.isEmpty();
    description = named(lasting);
    if (stuck) {
      agesNanos.clear(); // The next attempt comes after another wait.
    }
    return chosen;
  }

  private static String named(List<Link> links) {
    String first =
        links.stream()
            .map(link -> link.from().address() + " cannot reach " + link.to().address())
            .sorted()
            .limit(MAX_NAMED)
            .collect(Collectors.joining(", "));
    int more = links.size() - MAX_NAMED;
    return more > 0 ? first + ", and " + more + " more links are broken" : first;
  }

  private List<Link> brokenFor(Set<Link> broken, long nanos) {
    return agesNanos.entrySet().stream()
        .filter(link -> broken.contains(link.getKey()) && link.getValue() >= nanos)
        .map(Map.Entry::getKey)
        .toList();
  }
}
