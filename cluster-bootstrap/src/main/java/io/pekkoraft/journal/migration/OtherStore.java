package io.pekkoraft.journal.migration;

/** The events, the snapshots or the durable states of another plug-in. */
interface OtherStore extends Items {
  /** Whether the store has one order across all ids, with offsets that an import keeps. */
  default boolean hasOffsets() {
    return false;
  }

  /** Stores the items, except for those that an interrupted call has stored. */
  void write(Items items);

  /** Returns an item without what this store cannot show after it was written and read again. */
  default Item comparable(Item item) {
    return item;
  }
}
