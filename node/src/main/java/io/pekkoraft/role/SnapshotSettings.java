package io.pekkoraft.role;

import io.pekkoraft.annotation.StableApi;
import java.time.Duration;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The settings for periodic snapshots, and for how many snapshots and how much log a member keeps.
 * A member also takes a snapshot whenever its log reaches the size limit. {@code reference.conf}
 * explains each value under {@code pekko-raft.snapshots}.
 *
 * @param everyEntries the number of entries after which a snapshot is taken, or null for never
 * @param every the time after which a snapshot is taken if anything was applied, or null for never
 * @param kept the number of snapshot files to keep, including the newest
 * @param keptLogBytes how many bytes of log may be kept on disk, so that members which are absent
 *     or are receiving a snapshot can catch up
 */
@StableApi
public record SnapshotSettings(
    @Nullable Long everyEntries, @Nullable Duration every, int kept, long keptLogBytes) {

  /** Takes a snapshot only when the log reaches its size limit, and keeps one snapshot file. */
  public static final SnapshotSettings DEFAULTS = new SnapshotSettings(null, null, 1, 1L << 30);

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names it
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
