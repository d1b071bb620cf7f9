package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.recovery.SetAsideFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A scrub physically removes all events that were deleted before it began. Used under the writer's
 * lock.
 *
 * <p>The bytes of those events can be in any segment up to the current one, or in a spare file that
 * waits to be recycled. They can also be in the next segment, if that segment reuses an old file.
 * The scrub therefore excludes all these files from recycling, switches the log to a newer segment,
 * and copies the remaining events from the old files to the end of the log. The files are then
 * dropped like any empty segment.
 */
final class Scrub {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final WalWriter writer;
  private final CompletableFuture<List<String>> result;
  private final long lastOldSegment;

  Scrub(WalWriter writer, CompletableFuture<List<String>> result) {
    this.writer = writer;
    this.result = result;
    this.lastOldSegment = writer.segment() + 1;
  }

  void start() {
    writer.housekeeping().supply().neverReuseThrough(lastOldSegment);
    step();
  }

  private void step() {
    if (result.isDone()) {
      return;
    }
    if (writer.segment() <= lastOldSegment) {
      writer.tryRollOver();
    } else {
      writer.housekeeping().emptyOneThrough(lastOldSegment);
      writer.background(this::finishIfGone);
    }
    writer.executors().timer().after(PAUSE, () -> writer.tell(this::step));
  }

  private void finishIfGone() {
    try {
      List<String> files = writer.housekeeping().supply().deleteUnusableSpares();
      if (files.stream()
          .filter(SegmentFormat::isSegment)
          .allMatch(name -> SegmentFormat.number(name) > lastOldSegment)) {
        result.complete(files.stream().filter(SetAsideFiles::isSetAside).toList());
      }
    } catch (IOException failed) {
      result.completeExceptionally(failed);
    }
  }
}
