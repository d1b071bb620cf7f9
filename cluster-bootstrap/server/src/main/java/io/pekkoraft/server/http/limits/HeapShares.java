package io.pekkoraft.server.http.limits;

import io.pekkoraft.message.KeyRoom;

/**
 * Divides the heap among everything that clients can make grow. The shares depend only on the size
 * of the heap, so equal nodes are full at the same point, whatever their collectors do.
 */
public record HeapShares(long heapBytes) {
  private static final long MIB = 1 << 20;

  /** An idle node, the history of watches, and the least that the log and HTTP need. */
  private static final long FIXED_BYTES = 80 * MIB;

  /** Lets a heap of 512 MiB have the library's default, 32 MiB. */
  private static final long HEAP_PER_LOG_BYTE = 14;

  private static final long HEAP_WITHOUT_LOG_BYTES = 64 * MIB;
  private static final long HEAP_PER_CONNECTION = 400 << 10;
  private static final long MIN_CONNECTIONS = 32;

  public static HeapShares ofThisProcess() {
    return new HeapShares(Runtime.getRuntime().maxMemory());
  }

  /** For keys, values, locks and idempotency keys. */
  long storeBytes() {
    return Math.max(heapBytes / 8, (heapBytes - FIXED_BYTES) / 3 * 2);
  }

  /** The part of {@link #storeBytes} that idempotency keys may take by default. */
  public long idempotencyKeyBytes() {
    return Math.max(
        KeyRoom.LOWEST_LIMIT_BYTES, Math.min(KeyRoom.HIGHEST_LIMIT_BYTES, storeBytes() / 4));
  }

  /** The most that a setting may give them, so that they cannot fill the store. */
  public long mostIdempotencyKeyBytes() {
    return Math.max(KeyRoom.LOWEST_LIMIT_BYTES, storeBytes() / 4 * 3);
  }

  /** For the bodies of requests and answers in transit. */
  long bufferBytes() {
    return heapBytes / 8;
  }

  /**
   * The most that {@code pekko-raft.retained-log-bytes} should be; the log may take four times it.
   */
  public long retainedLogBytes() {
    return Math.max(2 * MIB, (heapBytes - HEAP_WITHOUT_LOG_BYTES) / HEAP_PER_LOG_BYTE);
  }

  /** The most that {@code pekko.http.server.max-connections} should be. */
  public long connections() {
    return Math.max(MIN_CONNECTIONS, (heapBytes - HEAP_WITHOUT_LOG_BYTES) / HEAP_PER_CONNECTION);
  }
}
