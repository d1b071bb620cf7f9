package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The location and disk usage of the journal's partitions. */
@StableApi
public final class JournalStorage extends JournalValue {
  JournalStorage(FieldTree tree) {
    super(tree);
  }

  /** Returns the partitions in the order of their slices. */
  public List<PartitionStorage> partitions() {
    return tree.trees("partitions").stream().map(PartitionStorage::new).toList();
  }

  /** Returns the nodes that have a data directory and have answered. */
  public List<NodeStorage> nodes() {
    return tree.trees("nodes").stream().map(NodeStorage::new).toList();
  }

  /** Returns the ids of the members that did not answer. */
  public List<String> silentNodes() {
    return tree.texts("silentNodes");
  }

  /**
   * Describes each node that has answered with an error. If such a node is a member, it is also
   * listed in {@link #silentNodes}.
   */
  public List<String> failures() {
    return tree.texts("failures");
  }

  /**
   * Returns the time of the newest complete backup set that {@code raft backup} has fetched, or
   * that is in any node's {@code pekko-raft.backup.directory}.
   */
  public Optional<Instant> lastBackup() {
    return tree.find("lastBackup", String.class).map(Instant::parse);
  }
}
