package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;

/** The amount of data that the entities of one type have stored. */
@StableApi
public final class TypeSize extends JournalValue {
  TypeSize(FieldTree tree) {
    super(tree);
  }

  /**
   * Returns the entity type, which is the part of a persistence id before the first {@code |}. It
   * is empty for ids that contain no {@code |}.
   */
  public String entityType() {
    return tree.text("entityType");
  }

  /** Returns the number of events. */
  public long events() {
    return tree.number("events");
  }

  /** Returns the number of snapshots. */
  public long snapshots() {
    return tree.number("snapshots");
  }

  /** Returns the number of durable states. */
  public long states() {
    return tree.number("states");
  }

  /** Returns the total size in one replica, before compression and without indexes. */
  public long bytes() {
    return tree.number("bytes");
  }
}
