package io.pekkoraft.journal.placement;

import io.pekkoraft.log.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The storage nodes, the last reported location of each partition, and the current {@link Move} of
 * a replica. The table is not authoritative: each partition's own log determines its members.
 * Immutable.
 *
 * @param partitions the replicas of each partition, by group name; a partition is missing until its
 *     leader has reported them
 * @param progress null until the target of the move has joined the partition
 */
public record PlacementTable(
    Map<NodeId, StorageNode> nodes,
    Map<String, Replicas> partitions,
    @Nullable Move move,
    @Nullable Progress progress) {
  static final PlacementTable EMPTY = new PlacementTable(Map.of(), Map.of(), null, null);

  /**
   * The registration of a storage node.
   *
   * @param replicas the node's value of {@code pekko-raft.journal.replicas}
   */
  public record StorageNode(String zone, int replicas, boolean isRetired) {
    StorageNode retired(boolean retired) {
      return new StorageNode(zone, replicas, retired);
    }
  }

  /**
   * A partition's replicas, as its leader reported them. The target of an unfinished move is not
   * included.
   */
  public record Replicas(long epoch, List<NodeId> holders) {}

  /** The log entries and snapshot bytes that the target of the move still has to fetch. */
  public record Progress(long entries, long snapshotBytes) {}

  public PlacementTable {
    nodes = Collections.unmodifiableMap(new TreeMap<>(nodes));
    partitions = Collections.unmodifiableMap(new TreeMap<>(partitions));
  }

  /**
   * Returns the highest replica count that any node has configured, not counting retired nodes.
   * Replicas are thus dropped only when all nodes have the lower count.
   */
  public int wantedReplicas() {
    return nodes.values().stream()
        .filter(node -> !node.isRetired())
        .mapToInt(StorageNode::replicas)
        .max()
        .orElse(Integer.MAX_VALUE);
  }

  /**
   * Returns the nodes that have a replica of the partition; empty if the partition's leader has not
   * reported them yet.
   */
  public List<NodeId> holders(String partition) {
    Replicas replicas = partitions.get(partition);
    return replicas == null ? List.of() : replicas.holders();
  }

  /** Whether the node has a replica of the partition, or is getting one by the current move. */
  public boolean hasOrGets(NodeId id, String partition) {
    return holders(partition).contains(id) || id.equals(moveOf(partition).to());
  }

  boolean holdsAny(NodeId id) {
    return partitions.values().stream().anyMatch(replicas -> replicas.holders().contains(id));
  }

  boolean isRetired(NodeId id) {
    StorageNode node = nodes.get(id);
    return node != null && node.isRetired();
  }

  Move moveOf(String partition) {
    return move != null && move.partition().equals(partition)
        ? move
        : new Move(partition, null, null);
  }

  /** Returns a copy with the node's entry replaced, or removed if {@code node} is null. */
  PlacementTable withNode(NodeId id, @Nullable StorageNode node) {
    Map<NodeId, StorageNode> next = new TreeMap<>(nodes);
    if (node == null) {
      next.remove(id);
    } else {
      next.put(id, node);
    }
    return new PlacementTable(next, partitions, move, progress);
  }

  PlacementTable withReplicas(String partition, Replicas replicas) {
    Map<String, Replicas> next = new TreeMap<>(partitions);
    next.put(partition, replicas);
    return new PlacementTable(nodes, next, move, progress);
  }

  PlacementTable withMove(@Nullable Move next) {
    return new PlacementTable(nodes, partitions, next, null);
  }

  PlacementTable withProgress(@Nullable Progress next) {
    return new PlacementTable(nodes, partitions, move, next);
  }

  /**
   * Returns a copy in which a node is retired, or is no longer retired. The replicas of a retired
   * node are moved to other nodes.
   *
   * @throws IllegalArgumentException if there is no such storage node
   * @throws IllegalStateException if too few nodes would remain
   */
  public PlacementTable withRetired(NodeId id, boolean retired) {
    if (!nodes.containsKey(id) && !holdsAny(id)) {
      throw new IllegalArgumentException(
          "'%s' is not a storage node of the journal. The storage nodes are %s."
              .formatted(id, nodes.keySet()));
    }
    if (isRetired(id) == retired) {
      return this;
    }
    // The node may be missing from the table although it has replicas, if it died before it could
    // register.
    StorageNode node = nodes.getOrDefault(id, new StorageNode("", 1, false));
    PlacementTable next = withNode(id, node.retired(retired));
    List<NodeId> staying =
        next.nodes.keySet().stream().filter(one -> !next.isRetired(one)).toList();
    if (retired && staying.size() < next.wantedReplicas()) {
      throw new IllegalStateException(
          "'%s' cannot be retired: only the storage nodes %s would remain, which are fewer than pekko-raft.journal.replicas. Add a node first."
              .formatted(id, staying));
    }
    return next;
  }
}
