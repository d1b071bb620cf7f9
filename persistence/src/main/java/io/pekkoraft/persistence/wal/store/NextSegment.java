package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The segment in which the log goes on when the current one is full: prepared in the background, or
 * the reason why there is none. Used under the writer's lock.
 */
final class NextSegment {
  private static final Logger LOG = LoggerFactory.getLogger(NextSegment.class);
  private static final Duration PREPARE_AGAIN_AFTER = Duration.ofSeconds(1);

  /** A new file is filled while the current segment goes from this share to that one. */
  private static final double BEGIN = 0.5;

  private static final double END = 0.75;

  private final WalSettings settings;
  private final Storage storage;
  private final WalWriter writer;
  private final WalLog log;

  /** Of the one that is prepared; 0 if there is none. */
  private int size;

  private boolean preparing;

  /** So many bytes of it were asked for. */
  private int askedBytes;

  /** Whether a larger one than that could not be had. */
  private boolean largest;

  private @Nullable Exception lack;

  NextSegment(WalSettings settings, Storage storage, WalWriter writer, WalLog log) {
    this.settings = settings;
    this.storage = storage;
    this.writer = writer;
    this.log = log;
  }

  boolean isThere() {
    return size > 0;
  }

  /** Why it cannot be had, or null. */
  @Nullable Exception lack() {
    return lack;
  }

  /** Whether it is there and takes a batch of {@code length} bytes behind its catalogue. */
  boolean takes(int length) {
    return size >= wanted(length) || (largest && log.wouldHold(length, size));
  }

  private int wanted(int length) {
    return log.nextSegmentSize(length, settings.segmentSize());
  }

  /** Prepares one that takes such a batch, unless one is being prepared. */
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
    writer.background(
        () -> {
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
   * Prepares one in good time, at the pace of the log. All members need a new file at about the
   * same moment: filled in one go, it would slow the flushes of a majority.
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
    lack = null;
  }

  private void notPrepared(Exception failed) {
    preparing = false;
    if (failed instanceof SegmentFiles.FlushFailedException) {
      writer.fail(failed);
      return;
    }
    // If only a larger one could not be had, that which was prepared before is there still.
    largest = size > 0;
    if (size == 0) {
      warnOnce(failed);
      lack = failed;
      prepareAgainLater();
    }
    writer.noLargerSegment(failed);
  }

  private void warnOnce(Exception failed) {
    if (lack == null) {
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

  /** The log has gone on to it. */
  void used() {
    size = 0;
    askedBytes = 0;
    largest = false;
  }
}
