package io.pekkoraft.journal.machine;

/** Bounds the work that all deletions of one command do together, so that writes wait briefly. */
final class DeletionBudget {
  private long left;

  /** A unit is about one key or one KiB. */
  DeletionBudget(int units) {
    left = units;
  }

  boolean isSpent() {
    return left <= 0;
  }

  void spend(int units) {
    left -= units;
  }
}
