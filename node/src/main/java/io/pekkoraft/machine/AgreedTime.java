package io.pekkoraft.machine;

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
 */
final class AgreedTime {
  /** While the time is ahead of the clocks, it loses one part in this many. */
  private static final int SLOWING = 10;

  private boolean isSet;
  private long offsetNanos;
  private long wantedOffsetNanos;

  boolean isSet() {
    return isSet;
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

  void bound(long lowestOffsetNanos, long highestOffsetNanos) {
    wantedOffsetNanos =
        isSet
            ? Math.max(lowestOffsetNanos, Math.min(wantedOffsetNanos, highestOffsetNanos))
            : lowestOffsetNanos;
    offsetNanos = Math.max(offsetNanos, wantedOffsetNanos);
    isSet = true;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeBoolean(isSet);
    out.writeLong(offsetNanos);
    out.writeLong(wantedOffsetNanos);
  }

  static AgreedTime read(DataInputStream in) throws IOException {
    AgreedTime time = new AgreedTime();
    time.isSet = in.readBoolean();
    time.offsetNanos = in.readLong();
    time.wantedOffsetNanos = in.readLong();
    return time;
  }
}
