package io.pekkoraft.journal.migration;

import java.util.OptionalLong;

/** The events, the snapshots or the durable states of another plug-in. */
interface OtherStore extends Items {
  /** Whether the store has one order across all ids, with offsets that an import keeps. */
  default boolean hasOffsets() {
    return false;
  }

  /** Returns the offset of a projection that has read everything, if the store can tell it. */
  default OptionalLong lastOffset() {
    return OptionalLong.empty();
  }

  /**
   * Returns an id's highest sequence number, that of its newest snapshot, or its revision. It is
   * empty if the store has nothing of the id.
   */
  OptionalLong highest(String id);

  /** Stores the items, except for those that an interrupted call has stored. */
  void write(Items items);

  /** Returns an item without what this store cannot show after it was written and read again. */
  default Item comparable(Item item) {
    return item;
  }
}
