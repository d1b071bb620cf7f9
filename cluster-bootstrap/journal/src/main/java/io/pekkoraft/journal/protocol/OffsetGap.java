package io.pekkoraft.journal.protocol;

import java.util.ArrayList;
import java.util.List;

/**
 * A time range in which a partition has no events or state changes, and never will have any. So if
 * a query's offset points into this range of the partition, it must come from data that has since
 * been lost, or from another journal.
 *
 * @param after the last microsecond before the gap
 * @param upTo the last microsecond of the gap
 */
public record OffsetGap(Cause cause, long after, long upTo) {

  /** The reason for the gap. */
  public enum Cause {
    /** A restore or a recovery has lost the items in the range. */
    RESTORE(0),
    /** An import has assigned new offsets to events, so their original offsets are invalid. */
    IMPORTED_EVENTS(1),
    /** An import has assigned new offsets to durable states. */
    IMPORTED_STATES(2);

    private final int number;

    Cause(int number) {
      this.number = number;
    }
  }

  public boolean contains(long micros) {
    return after < micros && micros <= upTo;
  }

  /**
   * Returns a copy of the list with an added {@code RESTORE} gap. Adjacent gaps are merged, so that
   * the time {@code after}, from which a query can continue, never lies in the preceding gap.
   */
  public static List<OffsetGap> withLost(List<OffsetGap> gaps, long after, long upTo) {
    List<OffsetGap> next = new ArrayList<>(gaps);
    OffsetGap last = gaps.isEmpty() ? null : gaps.get(gaps.size() - 1);
    if (last != null && last.cause == Cause.RESTORE && last.upTo == after) {
      next.set(gaps.size() - 1, new OffsetGap(Cause.RESTORE, last.after, upTo));
    } else {
      next.add(new OffsetGap(Cause.RESTORE, after, upTo));
    }
    return next;
  }

  public void write(FieldOutput out) {
    out.putByte(cause.number).putLong(after).putLong(upTo);
  }

  public static OffsetGap read(FieldInput in) {
    int cause = in.getByte();
    JournalLimits.require(cause < Cause.values().length, "the cause of a gap is unknown");
    return new OffsetGap(Cause.values()[cause], in.getLong(), in.getLong());
  }
}
