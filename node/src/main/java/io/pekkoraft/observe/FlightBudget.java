package io.pekkoraft.observe;

/**
 * Divides a heap budget among the {@link FlightRecorder}s of a process. With up to four members,
 * each keeps a record of the full size, and these records take about 3 MiB together. Each time the
 * number of members doubles, the size of each record is halved, down to a minimum. Each member has
 * its own share, because in a common buffer a busy group would evict the lines of the others.
 * Thread-safe.
 */
public final class FlightBudget {
  private static final int FULL_RECORDS = 4;

  /** The minimum number of lines in a buffer, which is enough to show the last election. */
  private static final int FEWEST_LINES = 16;

  private int members;
  private volatile int halvings;

  /**
   * Adds a member to those that share the budget.
   *
   * @return an action that removes the member again. Run it once, when the member has stopped
   */
  public Runnable add() {
    count(1);
    return () -> count(-1);
  }

  private synchronized void count(int more) {
    members += more;
    halvings = Integer.SIZE - Integer.numberOfLeadingZeros((members - 1) / FULL_RECORDS);
  }

  /** Returns how many lines a buffer may hold now, if its full size is {@code full} lines. */
  int lines(int full) {
    return Math.max(FEWEST_LINES, full >> halvings);
  }
}
