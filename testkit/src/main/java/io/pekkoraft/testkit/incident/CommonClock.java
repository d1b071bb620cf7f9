package io.pekkoraft.testkit.incident;

import io.pekkoraft.observe.FlightRecord;
import java.util.Arrays;
import java.util.List;

/**
 * One clock for members whose clocks differ: where messages went both ways, the fastest of each way
 * are taken to have been equally fast. Where they did not, the wall clocks say what they can, as
 * far as no message comes before it was sent.
 */
final class CommonClock {
  private static final long NONE = Long.MAX_VALUE;

  /** What is to be taken off each member's clock. */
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
        known[lane] = true; // nobody says better
        fitOthers(lane, known, fastest);
      }
    }
  }

  /** All that speak with this one, and those that speak with them. */
  private void fitOthers(int one, boolean[] known, long[][] fastest) {
    for (int other = 0; other < known.length; other++) {
      if (!known[other] && fit(one, other, fastest[one][other], fastest[other][one])) {
        known[other] = true;
        fitOthers(other, known, fastest);
      }
    }
  }

  /** Returns true if the other clock is known from the one. */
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
