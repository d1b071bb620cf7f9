package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;

/** The disk of one node. */
@StableApi
public final class NodeStorage extends JournalValue {
  NodeStorage(FieldTree tree) {
    super(tree);
  }

  /** Returns its {@code pekko-raft.node.id}. */
  public String id() {
    return tree.text("id");
  }

  /** Returns the disk space of its stores. */
  public long bytes() {
    return tree.number("bytes");
  }

  /** Returns the free space on its volume. */
  public long freeBytes() {
    return tree.number("freeBytes");
  }

  /** Returns how much of that can be used before the disk counts as low; 0 if it is low. */
  public long roomBytes() {
    return tree.number("roomBytes");
  }
}
