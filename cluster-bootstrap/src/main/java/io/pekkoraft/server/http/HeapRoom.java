package io.pekkoraft.server.http;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the heap from filling up: HTTP holds a part of it at most, and no more is written when the
 * keys fill it. Without that one client could end the process, and as all members hold the same
 * keys, the group.
 */
final class HeapRoom {
  private static final Logger LOG = LoggerFactory.getLogger(HeapRoom.class);
  private static final Duration PAUSE = Duration.ofMinutes(1);
  private static final int MIB = 1 << 20;

  /** On its way into the log a value is there several times. */
  private static final int PART_FOR_HTTP = 16;

  private static final double FULL = 0.75;

  /** With less it is not for clients to make room: the log takes it, and is cut. */
  private static final double KEYS_THAT_COUNT = 0.125;

  private final long heapBytes;
  private final LongSupplier usedAfterCollection;
  private final LongSupplier keyBytes;
  private final Runnable collect;
  private final AtomicLong held = new AtomicLong();
  private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - PAUSE.toNanos());
  private final AtomicLong collectedNanos = new AtomicLong(System.nanoTime() - PAUSE.toNanos());
  private volatile Collected last = new Collected(0, 0);

  /** What was in use after a collection, and how much of it were the keys. */
  private record Collected(long usedBytes, long keyBytes) {}

  /** Some of the heap, until it is given back, once. */
  interface Held {
    void giveBack();
  }

  /**
   * @param usedAfterCollection bytes in use after the last collection that looked everywhere
   * @param keyBytes what the keys take now
   * @param collect looks everywhere at once
   */
  HeapRoom(
      long heapBytes, LongSupplier usedAfterCollection, LongSupplier keyBytes, Runnable collect) {
    this.heapBytes = heapBytes;
    this.usedAfterCollection = usedAfterCollection;
    this.keyBytes = keyBytes;
    this.collect = collect;
  }

  static HeapRoom ofThisProcess(LongSupplier keyBytes) {
    return new HeapRoom(
        Runtime.getRuntime().maxMemory(), HeapRoom::usedAfterLastCollection, keyBytes, System::gc);
  }

  private static long usedAfterLastCollection() {
    long used = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage after = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
      used += after == null ? 0 : after.getUsed();
    }
    return used;
  }

  /** Null if others hold so much that there is no room; then the log says what to do. */
  @Nullable Held hold(long bytes) {
    long limit = heapBytes / PART_FOR_HTTP;
    long all = held.addAndGet(bytes);
    if (all > limit && all > bytes) { // one alone is always let in
      held.addAndGet(-bytes);
      warn(
          "requests and answers of {} MiB are in memory, as much as a heap of {} MiB has room for;"
              + " more are refused (Overloaded). Send fewer or smaller values at once, or give the"
              + " node more memory (-Xmx)",
          limit / MIB);
      return null;
    }
    AtomicLong mine = new AtomicLong(bytes);
    return () -> held.addAndGet(-mine.getAndSet(0));
  }

  /**
   * True if the heap has no room for more keys; then the log says what to do. What is in use is
   * known only after a collection; since then the keys have grown or shrunk.
   */
  boolean isFull() {
    long keys = keyBytes.getAsLong();
    if (keys < KEYS_THAT_COUNT * heapBytes || !isFullWith(keys)) {
      return false;
    }
    // Collectors leave some garbage for later, and while nothing is written that is long.
    if (isDue(collectedNanos)) {
      collect.run();
      if (!isFullWith(keys)) {
        return false;
      }
    }
    warn(
        "the heap is full, {} MiB of it with keys and values: writes are refused (Overloaded) until"
            + " keys are deleted. Or restart the nodes, one by one, with more memory than {} MiB"
            + " (-Xmx)",
        keys / MIB);
    return true;
  }

  private boolean isFullWith(long keys) {
    long used = usedAfterCollection.getAsLong();
    Collected known = last;
    if (used != known.usedBytes) {
      known = new Collected(used, keys);
      last = known;
    }
    return used + keys - known.keyBytes >= FULL * heapBytes;
  }

  private void warn(String message, long mib) {
    if (isDue(warnedNanos)) {
      LOG.warn(message, mib, heapBytes / MIB);
    }
  }

  /** True once in a while. */
  private static boolean isDue(AtomicLong lastNanos) {
    long now = System.nanoTime();
    long before = lastNanos.get();
    return now - before >= PAUSE.toNanos() && lastNanos.compareAndSet(before, now);
  }
}
