package io.pekkoraft.journal.placement;

import io.pekkoraft.log.NodeId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change of a partition's replicas.
 *
 * @param partition the name of the partition's group
 * @param from the node that loses its replica; null if the move only adds a missing replica
 * @param to the node that gets a replica; null if the move only drops a surplus replica
 */
public record Move(String partition, @Nullable NodeId from, @Nullable NodeId to) {

  /** Returns the nodes that have a replica after this move. */
  List<NodeId> appliedTo(List<NodeId> holders) {
    return Stream.concat(holders.stream().filter(id -> !id.equals(from)), Stream.ofNullable(to))
        .sorted()
        .toList();
  }

  @Override
  public String toString() {
    return partition + (from == null ? "" : " from " + from) + (to == null ? "" : " to " + to);
  }
}
