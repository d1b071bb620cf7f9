package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;
import java.util.List;
import java.util.Optional;

/** One partition of the journal. */
@StableApi
public final class PartitionStorage extends JournalValue {
  PartitionStorage(FieldTree tree) {
    super(tree);
  }

  /** Returns the name of the partition's group. */
  public String name() {
    return tree.text("name");
  }

  /** Returns the id of the leader; empty if no leader answered. */
  public Optional<String> leader() {
    return tree.find("leader", String.class);
  }

  /** Returns the ids of the members; empty if no member answered. */
  public List<String> members() {
    return tree.texts("members");
  }

  /** Returns the disk space that the largest replica's store uses. */
  public long bytes() {
    return tree.number("bytes");
  }
}
