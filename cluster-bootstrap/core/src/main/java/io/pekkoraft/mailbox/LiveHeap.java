package io.pekkoraft.mailbox;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Finds out how much of the heap is live, with as few full collections as possible. All pauses of a
 * process share one instance, so their number does not add collections.
 *
 * <p>The usage after a young collection includes the garbage of the old generation, so only a full
 * collection can show that a limit is exceeded. Another one is requested only when a quarter of the
 * free space has been used up since. So a heap that stays just below a limit is not collected again
 * and again, and a flood exceeds a limit by at most that quarter before it is noticed.
 */
final class LiveHeap {
  /** The heap as its collectors report it. */
  interface Heap {
    long maxBytes();

    /** Includes garbage. */
    long usedBytes();

    long collections();

    /** Includes the garbage that this collection has not looked at. */
    long usedBytesAfterLastCollection();

    /** Collects the whole heap, and returns when that is done. */
    void collectFully();
  }

  private final Heap heap;
  private final ReentrantLock collecting = new ReentrantLock();

  /** The lowest usage that has been seen since the last full collection of this class. */
  private final AtomicLong leastBytes = new AtomicLong(Long.MAX_VALUE);

  LiveHeap(Heap heap) {
    this.heap = heap;
  }

  long maxBytes() {
    return heap.maxBytes();
  }

  long collections() {
    return heap.collections();
  }

  /** Returns an upper bound on the live bytes, which is the present usage. */
  long usedBytes() {
    return seen(heap.usedBytes());
  }

  /** Returns an upper bound on the bytes that were live at the last collection. */
  long usedBytesAfterLastCollection() {
    return seen(heap.usedBytesAfterLastCollection());
  }

  private long seen(long bytes) {
    leastBytes.accumulateAndGet(bytes, Math::min);
    return bytes;
  }

  /**
   * Returns whether a full collection has left more than this limit, and no lower usage has been
   * seen since. The limit must be above a usage that this object has returned. May block for one
   * collection. Returns false while another thread collects, so ask again after each collection.
   */
  boolean exceeds(long limitBytes) {
    if (!collecting.tryLock()) {
      return false;
    }
    try {
      long used = usedBytesAfterLastCollection();
      long least = leastBytes.get();
      if (least <= limitBytes && used > limitBytes && used - least > (maxBytes() - least) / 4) {
        heap.collectFully();
        leastBytes.set(Math.min(heap.usedBytesAfterLastCollection(), heap.usedBytes()));
      }
      return leastBytes.get() > limitBytes;
    } finally {
      collecting.unlock();
    }
  }
}
