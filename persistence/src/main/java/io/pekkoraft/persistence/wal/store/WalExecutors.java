package io.pekkoraft.persistence.wal.store;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The executors of a store, which has no threads of its own.
 *
 * @param writer runs the tasks that write and flush batches, one at a time
 * @param background prepares segments and deletes files; may block
 * @param timer schedules delayed work, such as retries
 */
public record WalExecutors(Executor writer, Executor background, Timer timer) {

  /** Runs a short task later, on any thread. */
  @FunctionalInterface
  public interface Timer {
    void after(Duration delay, Runnable task);
  }
}
