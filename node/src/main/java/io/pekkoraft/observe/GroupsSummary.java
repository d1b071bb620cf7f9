package io.pekkoraft.observe;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A summary of the health of many groups, as the members in one process see it.
 *
 * @param groups the groups, sorted by condition (worst first) and then by name
 */
public record GroupsSummary(List<Row> groups) {

  /** The health of a group, from worst to best. */
  public enum Condition {
    /** The member has failed, has stopped applying commands, or cannot be asked for its status. */
    STOPPED,
    /** The member knows no leader. */
    LEADERLESS,
    /**
     * The member lags, reports a problem, or is a leader that gets no answer from another member.
     */
    DEGRADED,
    HEALTHY;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One group.
   *
   * @param leader empty if none is known
   * @param problem empty if the group is healthy
   */
  public record Row(String name, Condition condition, String leader, String problem) {

    public static Row of(RaftStatus status) {
      NodeId leader = status.leader();
      String problem = problemOf(status);
      Condition condition;
      if (status.role() == RaftStatus.Role.FAILED || status.stopped() != null) {
        condition = Condition.STOPPED;
      } else if (leader == null) {
        condition = Condition.LEADERLESS;
      } else {
        condition = problem.isEmpty() ? Condition.HEALTHY : Condition.DEGRADED;
      }
      return new Row(
          status.group().group(), condition, leader == null ? "" : leader.value(), problem);
    }

    /** Describes the problem, if any. A witness has no state, so it is not checked for lag. */
    private static String problemOf(RaftStatus status) {
      if (!status.reason().isEmpty() || status.configuration().isWitness(status.node())) {
        return status.reason();
      }
      List<String> silent =
          status.progress().stream()
              .filter(member -> !member.answers())
              .map(member -> member.member().value())
              .toList();
      return silent.isEmpty()
          ? RaftHealth.of(status).reason()
          : "no answer from " + String.join(", ", silent);
    }

    /** Returns the fields of the JSON form. */
    public Map<String, String> fields() {
      return new TreeMap<>(
          Map.of(
              "name", name, "condition", condition.label(), "leader", leader, "problem", problem));
    }
  }

  public GroupsSummary {
    groups =
        groups.stream()
            .sorted(Comparator.comparing(Row::condition).thenComparing(Row::name))
            .toList();
  }

  public long count(Condition condition) {
    return groups.stream().filter(row -> row.condition() == condition).count();
  }

  /** Returns the groups that are not healthy, the worst first. */
  public List<Row> troubled() {
    return groups.stream().filter(row -> row.condition() != Condition.HEALTHY).toList();
  }

  /** Returns how many of the groups each member leads. */
  public Map<String, Long> leaders() {
    return groups.stream()
        .filter(row -> !row.leader().isEmpty())
        .collect(Collectors.groupingBy(Row::leader, TreeMap::new, Collectors.counting()));
  }

  /** Returns a line such as {@code 1000 groups: 2 leaderless, 998 healthy}. */
  public String headline() {
    return groups.isEmpty()
        ? "No groups"
        : Stream.of(Condition.values())
            .filter(condition -> count(condition) > 0)
            .map(condition -> count(condition) + " " + condition.label())
            .collect(
                Collectors.joining(
                    ", ", groups.size() == 1 ? "1 group: " : groups.size() + " groups: ", ""));
  }
}
