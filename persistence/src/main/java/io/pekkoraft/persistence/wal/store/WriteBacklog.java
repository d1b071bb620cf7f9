package io.pekkoraft.persistence.wal.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number of bytes that wait to be written to the disk. At the limit, a task that would
 * queue more bytes is held back until some have been written. All tasks run in the order of their
 * arrival.
 */
final class WriteBacklog {
  private final long limit;
  private final AtomicLong queued = new AtomicLong();
  private final Deque<Runnable> waiting = new ArrayDeque<>();

  WriteBacklog(long limit) {
    this.limit = limit;
  }

  void added(int bytes) {
    queued.addAndGet(bytes);
  }

  void removed(int bytes) {
    queued.addAndGet(-bytes);
  }

  /** Returns the queued bytes, including the batch that is being written. */
  long bytes() {
    return queued.get();
  }

  /** Runs the task now, or queues it if the limit is reached or other tasks are waiting. */
  synchronized void run(Runnable task) {
    if (waiting.isEmpty() && queued.get() < limit) {
      task.run();
    } else {
      waiting.add(task);
    }
  }

  /** Runs waiting tasks until the limit is reached. */
  synchronized void release() {
    while (!waiting.isEmpty() && queued.get() < limit) {
      waiting.remove().run();
    }
  }

  /** Runs all waiting tasks, so that a failed or closed store can reject their operations. */
  synchronized void releaseAll() {
    while (!waiting.isEmpty()) {
      waiting.remove().run();
    }
  }
}
