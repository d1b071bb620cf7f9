package io.pekkoraft.journal.machine;

/** Limits the total deletion work of one command, so that writes are not delayed for long. */
final class DeletionBudget {
  private long left;

  /** Deleting one key, or one KiB of data, costs about one unit. */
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
