package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;

/** The disk usage of one node. */
@StableApi
public final class NodeStorage extends JournalValue {
  NodeStorage(FieldTree tree) {
    super(tree);
  }

  /** Returns the node's {@code pekko-raft.node.id}. */
  public String id() {
    return tree.text("id");
  }

  /** Returns the disk space that the node's stores use. */
  public long bytes() {
    return tree.number("bytes");
  }

  /** Returns the free space on the node's volume. */
  public long freeBytes() {
    return tree.number("freeBytes");
  }

  /**
   * Returns the space that can still be used before the disk counts as low on space; 0 if it is
   * already low.
   */
  public long roomBytes() {
    return tree.number("roomBytes");
  }
}
