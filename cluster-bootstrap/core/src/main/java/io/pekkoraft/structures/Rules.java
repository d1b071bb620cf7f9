package io.pekkoraft.structures;

/**
 * The behaviour that differs between the versions of {@link Structures}. A version never changes
 * once it is released, because each log entry is replayed under the version that was in force when
 * the entry was written.
 */
record Rules(int version) {
  static final int NEWEST = 3;

  /**
   * Returns whether the answer to an update whose conditions failed includes the values of the
   * tested keys, in addition to their revisions.
   */
  boolean answersWithValues(int conditions, long session) {
    return version < 2 || (conditions == 1 && session != 0); // RaftMap.update needs the value
  }

  /** Returns the maximum number of holders listed in the answer to a command. */
  int holdersNamed() {
    return version < 2 ? StructuresLimits.MAX_ITEMS : StructuresLimits.MAX_HOLDERS_NAMED;
  }

  /** Whether the number of permits is fixed while a lock has holders. */
  boolean fixesPermits() {
    return version >= 2;
  }

  /**
   * Returns the new expiry time or time to live when an owner repeats its request for a lock. Since
   * version 2, a repeated request never shortens that time, because requests can be reordered and
   * the owner relies on the longest time that it asked for.
   */
  long renewed(long beforeNanos, long askedNanos) {
    return version < 2 ? askedNanos : Math.max(beforeNanos, askedNanos);
  }

  /** Whether a release can name the token of its grant. */
  boolean releasesByToken() {
    return version >= 2;
  }

  /**
   * Whether a put that names no lifetime keeps the key's session and expiry time, if its update has
   * a condition on that key. Such a put changes a value, whereas a plain one replaces the key.
   */
  boolean keepsLifetimes() {
    return version >= 3;
  }
}
