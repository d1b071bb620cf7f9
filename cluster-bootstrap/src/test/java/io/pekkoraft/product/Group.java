package io.pekkoraft.product;

/** The Raft groups that the application may have. */
enum Group {
  /** Runs the application's own state machine, {@link Ledger}. */
  LEDGER("ledger"),
  STRUCTURES("structures"),
  COORDINATION("coordination"),
  /** Runs the definition of {@link ReplicatedWorkload}. */
  REPLICATED("replicated"),
  /** The replicated journal of Pekko Persistence. */
  JOURNAL("journal");

  final String id;

  Group(String id) {
    this.id = id;
  }
}
