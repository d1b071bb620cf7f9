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
 * Tracks how long the links between nodes have been broken, and lets {@link CutRule} choose nodes
 * to expel once a link has been broken for {@code heal-within}.
 */
final class BrokenLinks {
  private static final int MAX_NAMED = 10;

  private final long healWithinNanos;
  private final long longestStepNanos;

  /**
   * How long each link has been broken. Only the time in which both of its nodes sent reports
   * counts.
   */
  private final Map<Link, Long> agesNanos = new LinkedHashMap<>();

  private long decidedNanos;
  private boolean stuck;
  private String description = "";

  /**
   * @param longestStepNanos the maximum time that one call of {@link #decide} adds to the age of a
   *     broken link. A longer gap between calls means that this process was paused or was not the
   *     leader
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

  /**
   * Describes the broken links that caused the latest decision, or returns an empty string once all
   * links have healed.
   */
  String describe() {
    return description;
  }

  /**
   * Returns true if links have been broken for too long, but every possible choice of nodes to
   * expel would cost a group its majority.
   */
  boolean isStuck() {
    return stuck;
  }

  /**
   * Returns the nodes to expel now.
   *
   * @param reports the reports of the nodes that hold a node lease, oldest node first
   * @param isAbsent matches nodes that the {@link Arbiter} has admitted, but that have not reported
   *     recently
   * @param isStranger matches Cluster nodes that have never requested a lease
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
    // Missing reports do not reset a link's age, because a bad link loses reports too.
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
    // Nodes notice the same network fault at different times, so include links that were reported
    // as broken somewhat later.
    List<Link> lasting = brokenFor(broken, healWithinNanos / 2);
    List<ClusterNode> strangers = lasting.stream().map(Link::to).filter(isStranger).toList();
    Set<ClusterNode> withoutLease =
        reports.stream().filter(Report::lacksLease).map(Report::node).collect(Collectors.toSet());
    List<ClusterNode> chosen =
        strangers.isEmpty() ? CutRule.fewest(holders, withoutLease, lasting, known) : strangers;
    stuck = chosen.isEmpty();
    description = named(lasting);
    if (stuck) {
      agesNanos.clear(); // The next attempt comes after another heal-within period.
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
