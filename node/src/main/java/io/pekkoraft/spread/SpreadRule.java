package io.pekkoraft.spread;

import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which group's leadership a process transfers next, and to which other process. The rule
 * uses only the groups that the process hosts. It therefore needs no coordinator and no messages,
 * but it cannot compare the total loads of two processes. There are two kinds of move:
 *
 * <ol>
 *   <li>A group's <i>candidates</i> are the voters that can lead it. Groups with the same
 *       candidates form a <i>set</i>. Every candidate knows the leaders of all groups in the set. A
 *       process hands a group to a candidate that leads at least two fewer groups of the set than
 *       the process itself. Each such move improves the balance, so these moves terminate.
 *   <li>After those moves, a process can still lead one extra group in each of many sets. If it
 *       leads more than its fair share in total, it hands a group to a candidate that leads one
 *       group fewer in that group's set. This is a <i>guess</i>, since the candidate may then have
 *       to pass a group on. A guess does not change the set's balance, and is made only once per
 *       set and candidate, so guesses terminate too.
 * </ol>
 */
final class SpreadRule {
  /**
   * The tolerance for floating-point error, so that a share such as 3.0000001 is not rounded up to
   * 4.
   */
  private static final double ROUNDING_ERROR = 1e-6;

  /**
   * A group as this process sees it.
   *
   * @param candidates the voters that are not witnesses, sorted
   * @param successors the candidates that could take over now; empty unless this process leads
   */
  record GroupView(String name, List<NodeId> candidates, NodeId leader, List<NodeId> successors) {}

  /** A set of groups, and one of its candidates. */
  record Target(List<NodeId> candidates, NodeId node) {}

  /**
   * A proposed transfer.
   *
   * @param gap how many more groups of the set this process leads than the target does
   */
  record Move(String group, Target target, long gap) {
    boolean isGuess() {
      return gap < 2;
    }
  }

  private SpreadRule() {}

  /**
   * Returns the next transfer of this process, if it should make one.
   *
   * @param guessed the targets of this process's earlier guesses
   */
  static Optional<Move> decide(NodeId self, List<GroupView> groups, Set<Target> guessed) {
    Map<List<NodeId>, List<GroupView>> sets = new LinkedHashMap<>();
    Map<NodeId, Double> surplus = new HashMap<>();
    for (GroupView group : groups) {
      sets.computeIfAbsent(group.candidates(), absent -> new ArrayList<>()).add(group);
      surplus.merge(group.leader(), 1.0, Double::sum);
      for (NodeId candidate : group.candidates()) {
        surplus.merge(candidate, -1.0 / group.candidates().size(), Double::sum);
      }
    }
    double share = sets.values().stream().mapToDouble(set -> share(self, set)).sum();
    boolean leadsTooMany = ledBy(self, groups) > Math.ceil(share - ROUNDING_ERROR);
    return sets.values().stream()
        .flatMap(set -> set.get(0).candidates().stream().flatMap(to -> move(set, to).stream()))
        .filter(move -> !move.isGuess() || (leadsTooMany && !guessed.contains(move.target())))
        .max(
            Comparator.comparingLong(Move::gap)
                .thenComparingDouble(move -> -surplus.getOrDefault(move.target().node(), 0.0)));
  }

  /**
   * Proposes moving one group of the set to the target, if the target leads fewer groups than this
   * process. Among the groups that this process leads, the comparison counts only those that the
   * target could take over, because the target may not know that the rest exist. If the rest were
   * counted too, the target could conclude that it leads too many groups, and hand the leadership
   * back.
   */
  private static Optional<Move> move(List<GroupView> set, NodeId to) {
    List<GroupView> movable =
        set.stream().filter(group -> group.successors().contains(to)).toList();
    long gap = movable.size() - ledBy(to, set);
    return movable.stream()
        .min(Comparator.comparingInt(group -> group.successors().size()))
        .filter(group -> gap > 0)
        .map(group -> new Move(group.name(), new Target(group.candidates(), to), gap));
  }

  /**
   * Returns this process's fair share of the set's groups. Candidates that are known to be unable
   * to take over get no share.
   */
  private static double share(NodeId self, List<GroupView> set) {
    Set<NodeId> fit = new HashSet<>();
    for (GroupView group : set) {
      fit.add(group.leader());
      fit.addAll(group.successors());
    }
    return (double) set.size() / (fit.contains(self) ? fit.size() : set.get(0).candidates().size());
  }

  private static long ledBy(NodeId node, List<GroupView> groups) {
    return groups.stream().filter(group -> group.leader().equals(node)).count();
  }
}
