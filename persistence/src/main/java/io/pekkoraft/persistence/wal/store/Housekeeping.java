package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.index.WalIndex;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims disk space. It drops the segments that have no live (not deleted) events. It also copies
 * the last few live events of a nearly empty segment to the end of the log. Otherwise a group that
 * rarely writes would keep old segments on the disk.
 */
final class Housekeeping {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);

  /** The size of one copy step, which is small so that copying does not delay writes. */
  private static final int COPY_BYTES = 256 << 10;

  private static final long MIN_PAUSE_NANOS = 100_000;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final WalSettings settings;
  private final Storage storage;
  private final WalIndex index;
  private final WalWriter writer;
  private final SegmentSupply supply;
  private final Deque<Long> damaged = new ArrayDeque<>();
  private final Set<Long> toKeep = ConcurrentHashMap.newKeySet();
  private final Deque<WalIndex.LiveEvent> copying = new ArrayDeque<>();
  private final Queue<Long> unread = new ConcurrentLinkedQueue<>();
  private final AtomicInteger toDelete = new AtomicInteger();
  private final ReentrantLock backgroundLock = new ReentrantLock(true);
  private boolean dropping;
  private boolean rewriting;
  private long current;
  private long lastSegment;

  /** The source segment of the running copy. */
  private long copied;

  /**
   * The segment that the log was writing to when a copy failed on a full disk. Copying resumes when
   * the log moves on to the next segment.
   */
  private long fullSegment;

  private boolean closed;

  Housekeeping(WalSettings settings, Storage storage, WalIndex index, WalWriter writer) {
    this.settings = settings;
    this.storage = storage;
    this.index = index;
    this.writer = writer;
    this.supply = new SegmentSupply(settings, storage);
  }

  /** Returns the supply of segment files, which only background tasks may use. */
  SegmentSupply supply() {
    return supply;
  }

  /**
   * Starts to drop or copy a segment if that is due. At most one drop and one copy run at a time.
   * Called under the writer's lock.
   */
  void afterBatch(long segment) {
    current = segment;
    Long dead = dropping ? null : index.deadSegment(current);
    if (dead != null) {
      dropping = true;
      writer.submit(new Operations.Drop(dead, this::deleteSegment, this::dropped));
      return;
    }
    if (rewriting || current == fullSegment) {
      return;
    }
    if (!damaged.isEmpty()) {
      copyAll(damaged.remove());
    } else if (current != lastSegment) {
      // Check only once per segment, because the share of live events in old segments changes
      // slowly.
      lastSegment = current;
      startCopying();
    }
  }

  /**
   * Called when an attempt to drop a segment has ended. If the disk was full, the next attempt is
   * delayed.
   */
  private void dropped(@Nullable Throwable failure) {
    if (failure instanceof WalFullException) {
      Runnable again = () -> dropping = false;
      writer.executors().timer().after(RETRY_DELAY, () -> writer.tell(again));
    } else {
      dropping = false;
    }
  }

  private void startCopying() {
    if (index.liveSegments().size() < settings.rewriteSegments()) {
      return;
    }
    long liveBytes = (long) (settings.segmentSize() * settings.rewriteBelow());
    Long sparse = index.sparseSegment(current, liveBytes);
    if (sparse != null) {
      copyAll(sparse);
    }
  }

  /**
   * Picks the oldest segment that still has live events and whose number is at most {@code
   * segment}, and starts to copy its events. Does nothing if a copy is already running.
   */
  void emptyOneThrough(long segment) {
    Long used = rewriting ? null : index.sparseSegment(segment + 1, Long.MAX_VALUE);
    if (used != null) {
      copyAll(used);
    }
  }

  private void copyAll(long segment) {
    rewriting = true;
    copied = segment;
    copying.addAll(index.liveEvents(segment));
    copyNext();
  }

  /**
   * Schedules a copy of the live events in each of these damaged segments. The damaged files are
   * kept for inspection.
   */
  void evacuate(Set<Long> segments) {
    toKeep.addAll(segments);
    damaged.addAll(segments);
  }

  private void copyNext() {
    List<WalIndex.LiveEvent> slice = new ArrayList<>();
    int bytes = 0;
    while (!copying.isEmpty() && bytes < COPY_BYTES) {
      WalIndex.LiveEvent event = copying.removeFirst();
      slice.add(event);
      bytes += event.location().length();
    }
    int copiedBytes = bytes;
    writer.submit(
        new Operations.Copy(
            storage,
            slice,
            failure -> {
              if (failure != null) {
                abortCopy();
              } else {
                copyLater(copiedBytes);
              }
            }));
  }

  /** Aborts the copy. The remaining events stay in their old segment. */
  private void abortCopy() {
    rewriting = false;
    copying.clear();
    fullSegment = current;
    if (toKeep.contains(copied)) {
      damaged.addFirst(copied);
    }
  }

  /** Continues after the pause that the rate limit requires. */
  private void copyLater(int bytes) {
    long nanos = (long) (bytes * 1e9 / settings.rewriteBytesPerSecond());
    if (nanos < MIN_PAUSE_NANOS) {
      continueCopy();
    } else {
      writer
          .executors()
          .timer()
          .after(Duration.ofNanos(nanos), () -> writer.tell(this::continueCopy));
    }
  }

  private void continueCopy() {
    if (copying.isEmpty()) {
      rewriting = false;
    } else {
      copyNext();
    }
  }

  /**
   * Deletes or recycles the file of a dropped segment that has no readers. Thread-safe. Deletions
   * are scheduled one at a time, so that the background task that prepares the next segment's file
   * does not have to wait for all of them.
   */
  void deleteSegment(long segment) {
    unread.add(segment);
    if (toDelete.getAndIncrement() == 0) {
      writer.background(this::deleteNext);
    }
  }

  private void deleteNext() {
    try {
      delete(unread.remove());
    } finally {
      if (toDelete.decrementAndGet() > 0) {
        writer.background(this::deleteNext);
      }
    }
  }

  private void delete(long segment) {
    String name = SegmentFormat.fileName(segment);
    try {
      if (!storage.list().contains(name)) {
        storage.syncDirectory(); // an earlier attempt removed the file, but failed to sync
      } else if (toKeep.contains(segment)) {
        storage.rename(name, name + SegmentFormat.DAMAGED_SUFFIX);
        storage.syncDirectory();
      } else {
        supply.reclaim(segment);
      }
    } catch (IOException failed) {
      if (TransientIoException.isCauseOf(failed)) {
        writer.executors().timer().after(RETRY_DELAY, () -> deleteSegment(segment));
        return;
      }
      LOG.warn(
          "Write-ahead log [{}]: segment [{}] is no longer needed, but cannot be deleted"
              + " now. It will be deleted when the store is opened again",
          storage.describe(),
          name,
          failed);
    }
  }

  /** Runs a background task unless the store is closed. Closing waits for a running task. */
  void runUnlessClosed(Runnable task) {
    backgroundLock.lock();
    try {
      if (!closed) {
        task.run();
      }
    } finally {
      backgroundLock.unlock();
    }
  }

  void close() {
    backgroundLock.lock();
    try {
      closed = true;
    } finally {
      backgroundLock.unlock();
    }
  }
}
