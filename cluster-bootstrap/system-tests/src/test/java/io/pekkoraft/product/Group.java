package io.pekkoraft.product;

import java.util.List;

/** The Raft groups that the application may have. */
enum Group {
  /** Runs the application's own state machine, {@link Ledger}. */
  LEDGER("ledger"),
  STRUCTURES("structures"),
  COORDINATION("coordination"),
  /** Holds the replicated state that {@link ReplicatedWorkload} uses. */
  REPLICATED("replicated"),
  /** The replicated journal of Pekko Persistence. */
  JOURNAL("journal"),
  /**
   * This group and the next three take the place of {@link #JOURNAL} if the journal has partitions.
   */
  PARTITION_0("journal-0-of-4"),
  PARTITION_1("journal-1-of-4"),
  PARTITION_2("journal-2-of-4"),
  PARTITION_3("journal-3-of-4"),
  /** Manages the placement when each partition runs on only some of the nodes. */
  PLACEMENT("journal-placement"),
  /** This and the next two run an {@link IdleWorkload}. */
  UNUSED("unused"),
  RARELY_USED("rarely-used"),
  LIGHTLY_USED("lightly-used");

  static final List<Group> PARTITIONS = List.of(PARTITION_0, PARTITION_1, PARTITION_2, PARTITION_3);

  final String id;

  Group(String id) {
    this.id = id;
  }
}
