package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the next segment in the background, before the current one is full. Used under the
 * writer's lock.
 */
final class NextSegment {
  private static final Logger LOG = LoggerFactory.getLogger(NextSegment.class);
  private static final Duration PREPARE_AGAIN_AFTER = Duration.ofSeconds(1);

  /**
   * The next segment's file is filled with zeros gradually. Filling starts when the used fraction
   * of the current segment reaches BEGIN, and finishes when that fraction reaches END.
   */
  private static final double BEGIN = 0.5;

  private static final double END = 0.75;

  private final WalSettings settings;
  private final Storage storage;
  private final WalWriter writer;
  private final WalLog log;

  /** The size of the prepared segment, or 0 if there is none. */
  private int size;

  private boolean preparing;

  /** The number of bytes whose preallocation has been requested. */
  private int askedBytes;

  /**
   * Whether the prepared segment has to suffice, because an attempt to prepare a larger one has
   * failed.
   */
  private boolean largest;

  private @Nullable Exception failure;

  NextSegment(WalSettings settings, Storage storage, WalWriter writer, WalLog log) {
    this.settings = settings;
    this.storage = storage;
    this.writer = writer;
    this.log = log;
  }

  boolean isPrepared() {
    return size > 0;
  }

  /** Returns the reason why the segment cannot be prepared, or null. */
  @Nullable Exception failure() {
    return failure;
  }

  /**
   * Returns whether the segment is prepared and has room for its first batch ({@code
   * BatchHeader.OPENING}) and {@code length} more bytes.
   */
  boolean hasRoomFor(int length) {
    return size >= wanted(length) || (largest && log.wouldHold(length, size));
  }

  private int wanted(int length) {
    return log.nextSegmentSize(length, settings.segmentSize());
  }

  /**
   * Starts to prepare a segment for a batch of this length, unless one is already being prepared.
   */
  void prepare(int length) {
    prepare(length, Integer.MAX_VALUE);
  }

  private void prepare(int length, int dueBytes) {
    if (preparing) {
      return;
    }
    preparing = true;
    askedBytes = dueBytes;
    int wanted = wanted(length);
    long segment = log.segment() + 1;
    writer.background(() -> {
      try {
        SegmentSupply supply = writer.housekeeping().supply();
        boolean isWhole = supply.make(log.store(), segment, wanted, dueBytes);
        writer.tell(isWhole ? () -> prepared(wanted) : () -> preparing = false);
      } catch (IOException | RuntimeException failed) {
        writer.tell(() -> notPrepared(failed));
      }
    });
  }

  /**
   * Preallocates the segment gradually, as the log grows. All members of a group need a new file at
   * about the same time. If each member filled its file in one step, the flushes of a majority
   * would be slow at the same time.
   */
  void prepareAhead() {
    double share = Math.min(1, (log.usedShare() - BEGIN) / (END - BEGIN));
    int slices = (int) Math.ceil(share * settings.segmentSize() / SegmentFiles.SLICE);
    int dueBytes = Math.max(0, slices) * SegmentFiles.SLICE;
    if (size == 0 && dueBytes > askedBytes) {
      prepare(0, dueBytes);
    }
  }

  private void prepared(int made) {
    preparing = false;
    size = made;
    largest = false;
    failure = null;
  }

  private void notPrepared(Exception failed) {
    preparing = false;
    if (failed instanceof SegmentFiles.FlushFailedException) {
      writer.fail(failed);
      return;
    }
    if (failed instanceof SegmentFiles.NameNotFlushedException) {
      size = 0; // the new file replaced any prepared one, but its name may not be durable
    }
    // If only the larger segment failed, the previously prepared one is still usable.
    largest = size > 0;
    if (size == 0) {
      warnOnce(failed);
      failure = failed;
      prepareAgainLater();
    }
    writer.onPreparationFailed(failed);
  }

  private void warnOnce(Exception failed) {
    if (failure == null) {
      LOG.warn(
          "Write-ahead log [{}]: the next segment cannot be prepared; there is room for {} more"
              + " bytes, then writes are refused. Free some space.",
          storage.describe(),
          Math.max(0, log.room() - settings.reservedBytes()),
          failed);
    }
  }

  private void prepareAgainLater() {
    preparing = true;
    Runnable again =
        () -> {
          preparing = false;
          prepare(0);
        };
    writer.executors().timer().after(PREPARE_AGAIN_AFTER, () -> writer.tell(again));
  }

  /** Resets the state after the log has switched to the prepared segment. */
  void used() {
    size = 0;
    askedBytes = 0;
    largest = false;
  }
}
