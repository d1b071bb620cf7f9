package io.pekkoraft.journal.placement;

import io.pekkoraft.journal.placement.PlacementTable.Replicas;
import io.pekkoraft.journal.placement.PlacementTable.StorageNode;
import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the next {@link Move} of a replica, as a pure function of the {@link PlacementTable} and
 * of the nodes that are up.
 *
 * <p>A placement has a {@link Cost}, and the rule proposes the move that lowers it most. Every move
 * lowers the cost, so the moves cannot go on for ever. The cost does not depend on which nodes are
 * up, so a node failure causes no move.
 */
public final class PlacementRule {

  /**
   * The defects of a placement, the most important first.
   *
   * @param missing replicas that partitions lack
   * @param retired replicas on retired nodes
   * @param surplus replicas beyond the configured number
   * @param sameZone pairs of replicas of one partition that share a zone
   * @param sameNode pairs of replicas that share a node
   */
  private record Cost(int missing, int retired, int surplus, int sameZone, int sameNode) {
    static final Cost NONE = new Cost(0, 0, 0, 0, 0);
    static final Comparator<Cost> ORDER =
        Comparator.comparingInt(Cost::missing)
            .thenComparingInt(Cost::retired)
            .thenComparingInt(Cost::surplus)
            .thenComparingInt(Cost::sameZone)
            .thenComparingInt(Cost::sameNode);

    Cost minus(Cost other) {
      return new Cost(
          missing - other.missing,
          retired - other.retired,
          surplus - other.surplus,
          sameZone - other.sameZone,
          sameNode - other.sameNode);
    }
  }

  private final PlacementTable table;
  private final Set<NodeId> up;
  private final int wanted;
  private final Map<NodeId, Integer> loads = new HashMap<>();

  PlacementRule(PlacementTable table, Set<NodeId> up) {
    this.table = table;
    this.up = up;
    this.wanted = table.wantedReplicas();
    for (Replicas replicas : table.partitions().values()) {
      replicas.holders().forEach(id -> loads.merge(id, 1, Integer::sum));
    }
  }

  /**
   * Whether the table lists all the given partitions, and no replica would move even if all nodes
   * were up.
   */
  public static boolean isSettled(PlacementTable table, List<String> partitions) {
    PlacementRule rule = new PlacementRule(table, table.nodes().keySet());
    return table.move() == null
        && table.partitions().keySet().containsAll(partitions)
        && rule.loads.keySet().stream()
            .allMatch(id -> table.nodes().containsKey(id) && !table.isRetired(id))
        && rule.next(Set.of()).isEmpty();
  }

  /** Returns the best move, leaving out the partitions in {@code skipped}. */
  Optional<Move> next(Set<String> skipped) {
    return next(move -> !skipped.contains(move.partition()), Set.of());
  }

  /**
   * Returns the best of the allowed moves. {@linkplain #isRepair Repairs} take priority.
   *
   * @param avoided nodes that are chosen as a target only if there is no other move of the same
   *     priority
   */
  Optional<Move> next(Predicate<Move> isAllowed, Set<NodeId> avoided) {
    return table.partitions().keySet().stream()
        .flatMap(this::candidates)
        .filter(isAllowed)
        .filter(this::isUseful)
        .min(
            Comparator.comparing((Move move) -> !isRepair(move))
                .thenComparing(move -> move.to() != null && avoided.contains(move.to()))
                .thenComparing(this::changeOfCost, Cost.ORDER));
  }

  /** Returns whether a move adds a missing replica, or takes a replica off a retired node. */
  boolean isRepair(Move move) {
    Cost change = changeOfCost(move);
    return change.missing() < 0 || change.retired() < 0;
  }

  private Stream<Move> candidates(String partition) {
    List<Move> moves = new ArrayList<>();
    table.nodes().keySet().forEach(to -> moves.add(new Move(partition, null, to)));
    for (NodeId from : table.holders(partition)) {
      moves.add(new Move(partition, from, null));
      table.nodes().keySet().forEach(to -> moves.add(new Move(partition, from, to)));
    }
    return moves.stream();
  }

  /**
   * Whether the move can be made, and improves the placement. Returns false for a move that has
   * already been made.
   */
  boolean isUseful(Move move) {
    return isPossible(move) && Cost.ORDER.compare(changeOfCost(move), Cost.NONE) < 0;
  }

  private boolean isPossible(Move move) {
    List<NodeId> holders = table.holders(move.partition());
    NodeId from = move.from();
    NodeId to = move.to();
    boolean hasMajority = 2 * countUp(holders) > holders.size();
    // Do not move a partition while one of its nodes is not registered in the table. That node's
    // zone is unknown, and placement might be turned off in its configuration.
    if (!hasMajority
        || !table.nodes().keySet().containsAll(holders)
        || (from != null && !holders.contains(from))) {
      return false;
    }
    if (to == null) {
      return countUp(move.appliedTo(holders)) >= Math.min(wanted, countUp(holders));
    }
    return up.contains(to)
        && table.nodes().containsKey(to)
        && !table.isRetired(to)
        && !holders.contains(to);
  }

  private long countUp(List<NodeId> nodes) {
    return nodes.stream().filter(up::contains).count();
  }

  private Cost changeOfCost(Move move) {
    List<NodeId> present = table.holders(move.partition());
    return cost(move.appliedTo(present), present).minus(cost(present, present));
  }

  /** Returns the cost of storing a partition on {@code holders} instead of on its current nodes. */
  private Cost cost(List<NodeId> holders, List<NodeId> present) {
    int retired = 0;
    int sameZone = 0;
    int sameNode = 0;
    List<String> zones = new ArrayList<>();
    for (NodeId id : holders) {
      StorageNode node = Objects.requireNonNull(table.nodes().get(id));
      if (node.isRetired()) {
        retired++;
      } else {
        sameZone += Collections.frequency(zones, node.zone());
        zones.add(node.zone());
        sameNode += loads.getOrDefault(id, 0) - (present.contains(id) ? 1 : 0);
      }
    }
    int surplus = holders.size() - wanted;
    return new Cost(Math.max(0, -surplus), retired, Math.max(0, surplus), sameZone, sameNode);
  }
}
