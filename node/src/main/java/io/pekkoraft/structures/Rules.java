package io.pekkoraft.structures;

/**
 * What differs between the versions of {@link Structures}. A version never changes once it is
 * released, because logs are replayed by the version that was in force when they were written.
 */
record Rules(int version) {
  static final int NEWEST = 2;

  /** Whether the answer to a failed step has the values of its keys beside their revisions. */
  boolean answersWithValues(int conditions, long session) {
    return version < 2 || (conditions == 1 && session != 0); // as RaftMap.update needs it
  }

  /** How many holders the answer to a command names. */
  int holdersNamed() {
    return version < 2 ? StructuresLimits.MAX_ITEMS : StructuresLimits.MAX_HOLDERS_NAMED;
  }

  /** Whether the number of permits is fixed while a lock has holders. */
  boolean fixesPermits() {
    return version >= 2;
  }

  /**
   * The time that counts when an owner asks again. Requests can overtake each other, and the owner
   * relies on the longest one, so from version 2 on none shortens another.
   */
  long renewed(long beforeNanos, long askedNanos) {
    return version < 2 ? askedNanos : Math.max(beforeNanos, askedNanos);
  }

  /** Whether a release can name the token of its grant. */
  boolean releasesByToken() {
    return version >= 2;
  }
}
