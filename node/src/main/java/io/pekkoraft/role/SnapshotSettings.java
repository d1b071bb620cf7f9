package io.pekkoraft.role;

import java.time.Duration;
import org.apache.pekko.annotation.ApiMayChange;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * When a state machine writes a snapshot though the log has room. {@code pekko-raft.snapshots} of
 * {@code reference.conf} explains each.
 *
 * @param everyEntries after so many entries; null: never
 * @param every after so long, if anything was applied since; null: never
 * @param kept so many files stay, the newest one included
 * @param keptLogBytes so much of the log stays on disk, at most, for members that are sent a
 *     snapshot
 */
@ApiMayChange
public record SnapshotSettings(
    @Nullable Long everyEntries, @Nullable Duration every, int kept, long keptLogBytes) {

  /** Only when the log has outgrown its room. */
  public static final SnapshotSettings DEFAULTS = new SnapshotSettings(null, null, 1);

  /** With the default for members that are sent one. */
  public SnapshotSettings(@Nullable Long everyEntries, @Nullable Duration every, int kept) {
    this(everyEntries, every, kept, 1L << 30);
  }

  /**
   * @throws IllegalArgumentException naming the value that is out of range
   */
  public SnapshotSettings {
    require(
        everyEntries == null || everyEntries > 0,
        "snapshots.every-entries must be positive or off");
    require(
        every == null || every.compareTo(Duration.ZERO) > 0,
        "snapshots.every must be positive or off");
    require(kept > 0, "snapshots.kept must be positive");
    require(keptLogBytes >= 0, "snapshots.kept-log-bytes must not be negative");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  @InternalApi
  public boolean isDue(long entries, long nanos) {
    return entries > 0
        && ((everyEntries != null && entries >= everyEntries)
            || (every != null && nanos >= every.toNanos()));
  }
}
