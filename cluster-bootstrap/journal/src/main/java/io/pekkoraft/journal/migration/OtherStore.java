package io.pekkoraft.journal.migration;

import java.util.OptionalLong;

/** The events, the snapshots or the durable states of another plug-in. */
interface OtherStore extends Items {
  /**
   * Whether the store orders the items of all persistence ids by a global offset. An import keeps
   * those offsets.
   */
  default boolean hasOffsets() {
    return false;
  }

  /**
   * Returns the offset that a projection has after reading the whole store. Empty if the store
   * cannot provide that offset.
   */
  default OptionalLong lastOffset() {
    return OptionalLong.empty();
  }

  /**
   * Returns the highest sequence number of an id's events or snapshots, or the revision of its
   * state. Empty if the store has no data for the id.
   */
  OptionalLong highest(String id);

  /** Stores the items, skipping those that an earlier, interrupted call has stored. */
  void write(Items items);

  /** Returns the item without the fields that cannot be read back from this store. */
  default Item comparable(Item item) {
    return item;
  }
}
