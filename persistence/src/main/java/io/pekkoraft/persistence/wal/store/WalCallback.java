package io.pekkoraft.persistence.wal.store;

import org.jspecify.annotations.Nullable;

/**
 * Receives the result of an operation once, on the writer's dispatcher. Must not block or throw.
 */
@FunctionalInterface
public interface WalCallback {
  /** The operation is durable if {@code failure} is null. */
  void done(@Nullable Throwable failure);
}
