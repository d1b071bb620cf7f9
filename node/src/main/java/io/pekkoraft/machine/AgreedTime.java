package io.pekkoraft.machine;

import io.pekkoraft.log.GroupIdentity;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The time of day on which all members agree. It is the log time plus an offset, and part of the
 * replicated state.
 *
 * <p>The time never goes back, and a minority of wrong clocks cannot move it. The leader records
 * two bounds for the offset: a majority of the voters' clocks has reached the lower one, and a
 * majority has not passed the upper one. Any majority includes a right clock, so the right offset
 * lies between the bounds, and moving the offset to the nearer bound only brings it closer. It
 * moves up at once. It moves down more slowly than the log time passes, so their sum still grows.
 *
 * <p>A restored or recovered group sets the time anew. That is the remedy if wrong clocks have
 * moved it far ahead.
 */
final class AgreedTime {
  /** While the time is ahead of the clocks, it loses one part in this many. */
  private static final int SLOWING = 10;

  /** The term of the last bounds, or 0 if there have been none. */
  private long term;

  private long offsetNanos;
  private long wantedOffsetNanos;

  boolean isSet() {
    return term != 0;
  }

  /** Returns the nanoseconds since 1970 at the present log time. */
  long nanosAt(long logTimeNanos) {
    return logTimeNanos + offsetNanos;
  }

  /** Returns the earliest log time at which this time of day can be reached. */
  long logTimeOf(long timeOfDayNanos) {
    return timeOfDayNanos - offsetNanos;
  }

  void logTimeAdvanced(long byNanos) {
    offsetNanos = Math.max(wantedOffsetNanos, offsetNanos - byNanos / SLOWING);
  }

  void bound(long inTerm, long lowestOffsetNanos, long highestOffsetNanos) {
    if (!isSet() || inTerm / GroupIdentity.TERMS != term / GroupIdentity.TERMS) {
      offsetNanos = lowestOffsetNanos;
      wantedOffsetNanos = lowestOffsetNanos;
    }
    wantedOffsetNanos =
        Math.max(lowestOffsetNanos, Math.min(wantedOffsetNanos, highestOffsetNanos));
    offsetNanos = Math.max(offsetNanos, wantedOffsetNanos);
    term = inTerm;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeLong(term);
    out.writeLong(offsetNanos);
    out.writeLong(wantedOffsetNanos);
  }

  static AgreedTime read(DataInputStream in) throws IOException {
    AgreedTime time = new AgreedTime();
    time.term = in.readLong();
    time.offsetNanos = in.readLong();
    time.wantedOffsetNanos = in.readLong();
    return time;
  }
}
