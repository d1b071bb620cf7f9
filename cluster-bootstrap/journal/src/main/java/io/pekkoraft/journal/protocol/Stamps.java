package io.pekkoraft.journal.protocol;

import java.time.Instant;

/**
 * A stamp is the position of an event or a state change in the journal: {@code micros * 1024 +
 * slice}. Stamps are positive and unique, and grow in the order of the log. The value {@code
 * micros} is the time in microseconds since 1970. It follows the writers' clocks, but never goes
 * back.
 *
 * <p>An imported event that keeps its original offset has that offset in place of the microseconds.
 * Such events cannot be found by time of day.
 */
public final class Stamps {
  public static final int SLICES = 1024;

  /** The cap on the time of day (in the year 2112), which keeps stamps from overflowing. */
  public static final long LATEST_MICROS = 1L << 52;

  /** Microsecond values below this limit (April 1970) represent imported offsets. */
  private static final long ORDERINGS = 1L << 43;

  private Stamps() {}

  public static long of(long micros, int slice) {
    return micros * SLICES + slice;
  }

  /** Returns the highest possible stamp within the given microsecond. */
  public static long lastOf(long micros) {
    return of(micros, SLICES - 1);
  }

  public static long micros(long stamp) {
    return stamp / SLICES;
  }

  public static Instant timeOf(long stamp) {
    long micros = micros(stamp);
    return Instant.ofEpochSecond(micros / 1_000_000, micros % 1_000_000 * 1000);
  }

  public static int slice(long stamp) {
    return (int) (stamp % SLICES);
  }

  /** Returns the same slice as Pekko's {@code Persistence.sliceForPersistenceId}. */
  public static int sliceOf(String persistenceId) {
    return Math.abs(persistenceId.hashCode() % SLICES);
  }

  /** Returns the text before the first {@code |}, or an empty string if there is none. */
  public static String entityTypeOf(String persistenceId) {
    return persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|')));
  }

  /** Returns the stamp of an imported item that had this offset in its former journal. */
  public static long ofOrdering(long ordering, String persistenceId) {
    JournalLimits.require(
        ordering > 0 && ordering < ORDERINGS, "an imported offset must be positive and below 2^43");
    return of(ordering, sliceOf(persistenceId));
  }

  /**
   * Returns an item's offset, which is its stamp unless an import has preserved its original
   * offset.
   */
  public static long offsetOf(long stamp) {
    return micros(stamp) < ORDERINGS ? micros(stamp) : stamp;
  }

  /** Returns the highest stamp at or before an offset. */
  public static long passedBy(long offset) {
    return offset > 0 && offset < ORDERINGS ? lastOf(offset) : offset;
  }
}
