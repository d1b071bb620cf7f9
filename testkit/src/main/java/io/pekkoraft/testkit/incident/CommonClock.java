package io.pekkoraft.testkit.incident;

import io.pekkoraft.observe.FlightRecord;
import java.util.Arrays;
import java.util.List;

/**
 * Maps the clocks of several members to one timeline. If two members exchanged messages in both
 * directions, their clocks are aligned by assuming that the lowest latency was the same in both
 * directions. Otherwise their wall clocks are used, and are corrected so that no message appears to
 * arrive before it was sent.
 */
final class CommonClock {
  private static final long NONE = Long.MAX_VALUE;

  /** The offset to subtract from each member's clock. */
  private final long[] aheadNanos;

  CommonClock(List<FlightRecord> records, List<Event> events) {
    int lanes = records.size();
    long[][] fastest = new long[lanes][lanes];
    for (long[] row : fastest) {
      Arrays.fill(row, NONE);
    }
    for (Event event : events) {
      Event sent = event.sent;
      if (sent != null) {
        long took = event.line.atNanos() - sent.line.atNanos();
        fastest[sent.lane][event.lane] = Math.min(fastest[sent.lane][event.lane], took);
      }
    }
    aheadNanos =
        records.stream()
            .mapToLong(record -> record.nowNanos() - record.timeOfDayMicros() * 1000)
            .toArray();
    boolean[] known = new boolean[lanes];
    for (int lane = 0; lane < lanes; lane++) {
      if (!known[lane]) {
        known[lane] = true; // connected members are aligned to this member's clock
        fitOthers(lane, known, fastest);
      }
    }
  }

  /**
   * Aligns the clocks of all members that exchanged messages with this one, directly or through
   * other members.
   */
  private void fitOthers(int one, boolean[] known, long[][] fastest) {
    for (int other = 0; other < known.length; other++) {
      if (!known[other] && fit(one, other, fastest[one][other], fastest[other][one])) {
        known[other] = true;
        fitOthers(other, known, fastest);
      }
    }
  }

  /**
   * Adjusts the clock offset of member {@code other} relative to member {@code one}. Returns true
   * if messages went in both directions between them.
   */
  private boolean fit(int one, int other, long there, long back) {
    if (there != NONE && back != NONE) {
      aheadNanos[other] = aheadNanos[one] + (there - back) / 2;
      return true;
    }
    if (there != NONE) {
      aheadNanos[other] = Math.min(aheadNanos[other], aheadNanos[one] + there);
    } else if (back != NONE) {
      aheadNanos[other] = Math.max(aheadNanos[other], aheadNanos[one] - back);
    }
    return false;
  }

  long nanos(Event event) {
    return event.line.atNanos() - aheadNanos[event.lane];
  }
}
