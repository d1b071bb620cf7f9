package io.pekkoraft.persistence.wal.store;

import com.typesafe.config.Config;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of one store; {@code reference.conf} explains them.
 *
 * @param segmentSize the size of a segment file
 * @param maxBatchBytes the maximum bytes per flush. A batch always takes at least one write
 * @param idleMarkDelay how long the log is idle before it appends a mark. A mark is an empty batch
 *     which proves that the batch before it was durable
 * @param rewriteBelow a segment is rewritten when its remaining events fill less than this fraction
 *     of it. Rewriting copies those events to the end of the log
 * @param rewriteSegments the minimum number of segments before rewriting starts
 * @param rewriteBytesPerSecond the rate limit for rewriting
 * @param maxQueuedBytes the size limit of the write queue. At the limit, further writes wait before
 *     their events are serialized
 * @param freeSpaceReserve the disk space that the log leaves free
 */
public record WalSettings(
    Path directory,
    String storageProvider,
    int segmentSize,
    int maxBatchBytes,
    Duration idleMarkDelay,
    double rewriteBelow,
    int rewriteSegments,
    long rewriteBytesPerSecond,
    long maxQueuedBytes,
    long freeSpaceReserve) {
  private static final String SECTION = "pekko-raft.persistence.journal";

  /**
   * The lowest accepted rate limit for rewriting. Even at this rate, rewriting has to pause for
   * days after it has copied the largest possible event.
   */
  private static final long MIN_REWRITE_BYTES_PER_SECOND = 1000;

  public WalSettings {
    requireSegmentSize(segmentSize);
    requireBatchBytes(maxBatchBytes);
    if (idleMarkDelay.isNegative() || idleMarkDelay.isZero() || idleMarkDelay.toDays() > 0) {
      // Pekko's scheduler rejects very long delays. Without this check, such a delay would make the
      // first write fail.
      throw new IllegalArgumentException("idle-mark-delay must be positive and less than a day");
    }
    if (rewriteBelow < 0 || rewriteBelow > 0.5) {
      throw new IllegalArgumentException("rewrite-below must lie between 0 and 0.5");
    }
    if (rewriteBytesPerSecond < MIN_REWRITE_BYTES_PER_SECOND) {
      throw new IllegalArgumentException(
          "rewrite-bytes-per-second must be at least " + MIN_REWRITE_BYTES_PER_SECOND);
    }
    if (maxQueuedBytes <= 0) {
      throw new IllegalArgumentException("max-queued-bytes must be positive");
    }
    if (freeSpaceReserve < 0) {
      throw new IllegalArgumentException("free-space-reserve must not be negative");
    }
  }

  private static void requireSegmentSize(long bytes) {
    if (bytes < SegmentFormat.MIN_SEGMENT_SIZE
        || bytes > SegmentFormat.MAX_SEGMENT_SIZE
        || bytes % BatchHeader.SECTOR != 0) {
      throw new IllegalArgumentException(
          "segment-size is "
              + bytes
              + " bytes; it must be a multiple of "
              + BatchHeader.SECTOR
              + ", at least "
              + SegmentFormat.MIN_SEGMENT_SIZE
              + " and at most "
              + SegmentFormat.MAX_SEGMENT_SIZE);
    }
  }

  private static void requireBatchBytes(long bytes) {
    if (bytes <= 0 || bytes > EventRecord.MAX_ENCODED_BYTES) {
      throw new IllegalArgumentException(
          "max-batch-bytes is "
              + bytes
              + " bytes; it must be positive and at most "
              + EventRecord.MAX_ENCODED_BYTES);
    }
  }

  /** Creates settings without a queue limit, a rate limit or a free-space reserve. */
  public WalSettings(
      Path directory,
      String storageProvider,
      int segmentSize,
      int maxBatchBytes,
      Duration idleMarkDelay,
      double rewriteBelow,
      int rewriteSegments) {
    this(
        directory,
        storageProvider,
        segmentSize,
        maxBatchBytes,
        idleMarkDelay,
        rewriteBelow,
        rewriteSegments,
        Long.MAX_VALUE,
        Long.MAX_VALUE,
        0);
  }

  /** Returns the bytes of a segment that are reserved for deletions when the disk is full. */
  int reservedBytes() {
    return segmentSize / 8 / BatchHeader.SECTOR * BatchHeader.SECTOR;
  }

  /**
   * @param config the journal's section of the configuration
   * @param all the actor system's configuration
   */
  public static WalSettings from(Config config, Config all) {
    long segmentSize = config.getBytes("segment-size");
    requireSegmentSize(segmentSize);
    long maxBatchBytes = config.getBytes("max-batch-bytes");
    requireBatchBytes(maxBatchBytes);
    return new WalSettings(
        StoreDirectories.of(config, all, SECTION, StoreDirectories.JOURNAL),
        config.getString("storage-provider"),
        (int) segmentSize,
        (int) maxBatchBytes,
        config.getDuration("idle-mark-delay"),
        config.getDouble("rewrite-below"),
        config.getInt("rewrite-segments"),
        config.getBytes("rewrite-bytes-per-second"),
        config.getBytes("max-queued-bytes"),
        config.getBytes("free-space-reserve"));
  }
}
