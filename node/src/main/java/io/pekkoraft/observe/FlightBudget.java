package io.pekkoraft.observe;

/**
 * The heap that the flight recorders of a process share. Up to four members keep full records,
 * which take about 3 MiB together. Each doubling of that number halves the records, down to a
 * minimum. Safe to use from any thread.
 */
public final class FlightBudget {
  private static final int FULL_RECORDS = 4;

  /** Enough for the last election, however many members there are. */
  private static final int FEWEST_LINES = 16;

  private int members;
  private volatile int halvings;

  /**
   * Counts a member.
   *
   * @return to be run once, when the member has ended
   */
  public Runnable add() {
    count(1);
    return () -> count(-1);
  }

  private synchronized void count(int more) {
    members += more;
    halvings = Integer.SIZE - Integer.numberOfLeadingZeros((members - 1) / FULL_RECORDS);
  }

  /** How many lines of a kind a member may keep now, if a full record has {@code full} of them. */
  int lines(int full) {
    return Math.max(FEWEST_LINES, full >> halvings);
  }
}
