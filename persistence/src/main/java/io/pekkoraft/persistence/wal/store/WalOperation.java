package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.index.WalIndex;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * An operation that appends to the log. The writer calls {@link #compose}, flushes the batch, and
 * then calls {@link #apply} and {@link #complete}. Each step visits the batch's operations in
 * order. After {@code complete} has reported a failure, no other method is called.
 */
interface WalOperation {
  /** Returns an estimate of the bytes that the operation adds to the batch. */
  int bytes();

  /**
   * Returns whether the operation fails with {@link WalFullException} as soon as the disk is full.
   * Other operations, such as deletions, may still use the space that is reserved for them at the
   * end of the current segment.
   */
  default boolean isRefusedWhenFull() {
    return false;
  }

  /** Adds the operation's records, if any, to the batch. */
  void compose(PendingBatch batch) throws IOException;

  /** Updates the index after the batch has become durable at the given position. */
  void apply(WalIndex index, long segment, int batchOffset);

  /** Reports the result to the caller. */
  void complete(@Nullable Throwable failure);
}
