package io.pekkoraft.cluster.directory;

import com.typesafe.config.Config;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects when the volume of a node's data directory is low on space. Thread-safe. The methods
 * query the file system, and may block.
 *
 * <p>The disk is low when its free space falls below {@code free-space-reserve} plus a margin. The
 * margin is the larger of two amounts: 10% of the volume, and the extra space that the replicated
 * journal needs to purge deleted data. The setting {@code free-space-margin} caps the margin. To
 * avoid flapping, the resulting margin is increased by 25% while the disk is low.
 */
public final class DiskSpace {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
  private static final String RESERVE = "pekko-raft.persistence.journal.free-space-reserve";
  private static final String MARGIN = "pekko-raft.persistence.journal.free-space-margin";
  private static final long RECENT_NANOS = Duration.ofSeconds(1).toNanos();

  /** A purge copies the data that it keeps into new files, at most this many bytes at once. */
  private static final long PURGE_BYTES = 1L << 30;

  /**
   * One measurement of the free space.
   *
   * @param freeBytes the free space, including the reserve
   * @param neededBytes the threshold below which the disk counts as low
   */
  public record Reading(long freeBytes, long neededBytes) {
    public boolean isLow() {
      return freeBytes < neededBytes;
    }
  }

  private final Storage files;
  private final long reserveBytes;
  private final long largestMarginBytes;
  private final LongSupplier monotonicNanos;
  private Reading last = new Reading(Long.MAX_VALUE, 0);
  private long readNanos;

  public DiskSpace(Storage files, Config config, LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
    this.readNanos = monotonicNanos.getAsLong() - RECENT_NANOS;
    this.files = files;
    this.reserveBytes = config.getBytes(RESERVE);
    this.largestMarginBytes = config.getBytes(MARGIN);
  }

  public boolean isLow() {
    return read().isLow();
  }

  /** Returns a reading that is at most one second old, so that many groups can share it. */
  public synchronized Reading recent() {
    return monotonicNanos.getAsLong() - readNanos < RECENT_NANOS ? last : read();
  }

  /** Returns a warning for the operator if the disk is low, and an empty string otherwise. */
  public String remark() {
    Reading now = recent();
    return now.isLow() ? describe(now) : "";
  }

  private String describe(Reading low) {
    return "the disk of %s is low on space: %d MiB are free, and %d MiB should be free. Enlarge it, or free some space"
        .formatted(files.describe(), low.freeBytes() >> 20, low.neededBytes() >> 20);
  }

  /** Measures the free space. Returns the previous reading if that fails. */
  public synchronized Reading read() {
    readNanos = monotonicNanos.getAsLong();
    boolean wasLow = last.isLow();
    try {
      long total = files.totalBytes();
      long forPurge = Math.min(PURGE_BYTES, total / 2) - reserveBytes;
      long margin = Math.min(largestMarginBytes, Math.max(total / 10, forPurge));
      long usable = files.usableBytes();
      long higher = reserveBytes + margin + margin / 4;
      boolean isLow = usable < (wasLow ? higher : reserveBytes + margin);
      last = new Reading(usable, isLow ? higher : reserveBytes + margin);
    } catch (IOException failure) {
      LOG.debug("The free space of [{}] is unknown", files.describe(), failure);
    }
    if (last.isLow() && !wasLow) {
      LOG.warn("{}", describe(last));
    } else if (wasLow && !last.isLow()) {
      LOG.info("The disk of {} has room again.", files.describe());
    }
    return last;
  }
}
