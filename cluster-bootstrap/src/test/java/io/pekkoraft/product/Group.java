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
  JOURNAL("journal"),
  /** This and the next two run an {@link IdleWorkload}. */
  UNUSED("unused"),
  RARELY_USED("rarely-used"),
  LIGHTLY_USED("lightly-used");

  final String id;

  Group(String id) {
    this.id = id;
  }
}
