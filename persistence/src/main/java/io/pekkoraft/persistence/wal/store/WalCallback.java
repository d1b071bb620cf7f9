package io.pekkoraft.persistence.wal.store;

import org.jspecify.annotations.Nullable;

/**
 * Receives the result of an operation on the write-ahead log. It is called once, on the dispatcher
 * of the log's writer, and must not block or throw.
 */
@FunctionalInterface
public interface WalCallback {
  /** The operation is durable if {@code failure} is null. */
  void done(@Nullable Throwable failure);
}
