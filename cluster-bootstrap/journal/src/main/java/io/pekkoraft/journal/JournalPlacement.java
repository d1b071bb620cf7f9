package io.pekkoraft.journal;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.placement.PlacementRule;
import io.pekkoraft.journal.placement.PlacementTable;
import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The assignment of the journal's partitions to nodes, as the partitions' leaders last reported it.
 * See {@link RaftJournal#placement}. {@link #toString} returns a readable summary. Immutable.
 */
@StableApi
public final class JournalPlacement {

  /**
   * A process that can store partitions.
   *
   * @param zone its {@code pekko-raft.journal.zone}, which may be empty
   * @param partitions the names of the partitions that have a replica on this node
   */
  public record StorageNode(String id, String zone, boolean isRetired, List<String> partitions) {}

  /**
   * Describes the current move of a partition's replica from one node to another.
   *
   * @param from the node that gives up the replica; empty if the move only adds a missing replica
   * @param to the node that gets the replica; empty if the move only drops a surplus replica
   * @param entriesLeft how many log entries the new replica lacks; empty while it does not answer
   * @param snapshotBytesLeft how many bytes of a snapshot the new replica still has to fetch
   */
  public record ReplicaMove(
      String partition,
      Optional<String> from,
      Optional<String> to,
      OptionalLong entriesLeft,
      long snapshotBytesLeft) {}

  private final PlacementTable table;
  private final List<String> partitions;

  JournalPlacement(PlacementTable table, List<String> partitions) {
    this.table = table;
    this.partitions = partitions;
  }

  /** Returns the storage nodes, sorted by id. A new node appears about a second after it joins. */
  public List<StorageNode> nodes() {
    List<StorageNode> nodes = new ArrayList<>();
    table
        .nodes()
        .forEach((id, node) ->
            nodes.add(
                new StorageNode(id.value(), node.zone(), node.isRetired(), partitionsOn(id))));
    return List.copyOf(nodes);
  }

  private List<String> partitionsOn(NodeId id) {
    return partitions.stream().filter(name -> table.holders(name).contains(id)).toList();
  }

  /**
   * Maps the name of each partition's group to the ids of the nodes that store the partition. A
   * list is empty if no leader of that partition has reported its members yet.
   */
  public Map<String, List<String>> replicas() {
    Map<String, List<String>> replicas = new LinkedHashMap<>();
    partitions.forEach(
        name -> replicas.put(name, table.holders(name).stream().map(NodeId::value).toList()));
    return Collections.unmodifiableMap(replicas);
  }

  /** Returns the move that is under way, if there is one. */
  public Optional<ReplicaMove> move() {
    PlacementTable.Progress progress = table.progress();
    return Optional.ofNullable(table.move())
        .map(move ->
            new ReplicaMove(
                move.partition(),
                Optional.ofNullable(move.from()).map(NodeId::value),
                Optional.ofNullable(move.to()).map(NodeId::value),
                progress == null ? OptionalLong.empty() : OptionalLong.of(progress.entries()),
                progress == null ? 0 : progress.snapshotBytes()));
  }

  /** Returns whether no move is under way or needed. If so, retired nodes hold no replicas. */
  public boolean isSettled() {
    return PlacementRule.isSettled(table, partitions);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(summary());
    for (StorageNode node : nodes()) {
      text.append(
          "\n%s%s%s: %s"
              .formatted(
                  node.id(),
                  node.zone().isEmpty() ? "" : " in " + node.zone(),
                  node.isRetired() ? " (retired)" : "",
                  node.partitions()));
    }
    return text.toString();
  }

  private String summary() {
    PlacementTable.Progress progress = table.progress();
    if (table.move() != null) {
      return "Moving "
          + table.move()
          + (progress == null
              ? "."
              : ": %d entries and %d bytes of a snapshot are left."
                  .formatted(progress.entries(), progress.snapshotBytes()));
    }
    for (String partition : partitions) {
      if (table.holders(partition).isEmpty()) {
        return "Waiting for a leader of " + partition + ".";
      }
      for (NodeId id : table.holders(partition)) {
        if (!table.nodes().containsKey(id)) {
          return "Waiting for '"
              + id
              + "'. Start it with pekko-raft.journal.replicas set, or retire it.";
        }
      }
    }
    return isSettled()
        ? "The placement is settled."
        : "A move is due. If none begins, check that the storage nodes run.";
  }
}
