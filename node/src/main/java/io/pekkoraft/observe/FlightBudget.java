package io.pekkoraft.observe;

/**
 * The heap that the flight recorders of a process share. Up to four members keep full records,
 * which take about 3 MiB together. Each time the number of members doubles, the size of each record
 * is halved, down to a minimum. Each member has its own share, because in a common buffer a busy
 * group would evict the lines of the others. Thread-safe.
 */
public final class FlightBudget {
  private static final int FULL_RECORDS = 4;

  /** The minimum size, which is enough to show the last election. */
  private static final int FEWEST_LINES = 16;

  private int members;
  private volatile int halvings;

  /**
   * Counts a member.
   *
   * @return an action to run once, when the member has stopped
   */
  public Runnable add() {
    count(1);
    return () -> count(-1);
  }

  private synchronized void count(int more) {
    members += more;
    halvings = Integer.SIZE - Integer.numberOfLeadingZeros((members - 1) / FULL_RECORDS);
  }

  /** Returns the current line limit for a buffer that holds {@code full} lines in a full record. */
  int lines(int full) {
    return Math.max(FEWEST_LINES, full >> halvings);
  }
}
