package io.pekkoraft.server.http.limits;

import io.pekkoraft.message.KeyRoom;

/**
 * Divides the heap among the resources that grow with client activity. The shares depend only on
 * the heap size, not on the garbage collector, so nodes with equal heaps are full at the same
 * point.
 */
public record HeapShares(long heapBytes) {
  private static final long MIB = 1 << 20;

  /**
   * The memory that the store can never use. It covers an idle node, the history of changes that is
   * kept for watch requests, and the minimum needs of the log and of HTTP.
   */
  private static final long FIXED_BYTES = 80 * MIB;

  /**
   * Chosen so that a node with a heap of 512 MiB retains 32 MiB of log. 32 MiB is the library's
   * default.
   */
  private static final long HEAP_PER_LOG_BYTE = 14;

  private static final long HEAP_WITHOUT_LOG_BYTES = 64 * MIB;
  private static final long HEAP_PER_CONNECTION = 400 << 10;
  private static final long MIN_CONNECTIONS = 32;

  public static HeapShares ofThisProcess() {
    return new HeapShares(Runtime.getRuntime().maxMemory());
  }

  /** Returns the share for keys, values, locks and idempotency keys. */
  long storeBytes() {
    return Math.max(heapBytes / 8, (heapBytes - FIXED_BYTES) / 3 * 2);
  }

  /** Returns the part of {@link #storeBytes} that idempotency keys may take by default. */
  public long idempotencyKeyBytes() {
    return Math.max(
        KeyRoom.LOWEST_LIMIT_BYTES, Math.min(KeyRoom.HIGHEST_LIMIT_BYTES, storeBytes() / 4));
  }

  /**
   * Returns the highest limit that may be configured for idempotency keys. This cap keeps them from
   * filling the store.
   */
  public long maxIdempotencyKeyBytes() {
    return Math.max(KeyRoom.LOWEST_LIMIT_BYTES, storeBytes() / 4 * 3);
  }

  /** Returns the share for request and response bodies in transit. */
  long bufferBytes() {
    return heapBytes / 8;
  }

  /**
   * Returns the highest value of {@code pekko-raft.retained-log-bytes} that suits this heap. The
   * log may grow to four times that value.
   */
  public long retainedLogBytes() {
    return Math.max(2 * MIB, (heapBytes - HEAP_WITHOUT_LOG_BYTES) / HEAP_PER_LOG_BYTE);
  }

  /**
   * Returns the highest value of {@code pekko.http.server.max-connections} that suits this heap.
   */
  public long connections() {
    return Math.max(MIN_CONNECTIONS, (heapBytes - HEAP_WITHOUT_LOG_BYTES) / HEAP_PER_CONNECTION);
  }
}
