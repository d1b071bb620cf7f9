package io.pekkoraft.journal.machine;

/** Bounds the work that all deletions of one command do together, so that writes wait briefly. */
final class DeletionBudget {
  private long left;

  /** A unit is about one key or one KiB. */
  DeletionBudget(long units) {
    left = units;
  }

  static DeletionBudget unlimited() {
    return new DeletionBudget(Long.MAX_VALUE);
  }

  boolean isSpent() {
    return left <= 0;
  }

  void spend(int units) {
    left -= units;
  }
}
