package io.pekkoraft.callback;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks that are usually short, but may block, without waking a thread for each.
 *
 * <p>A worker takes tasks until the queue is empty. Before it runs one with others behind it, it
 * makes sure that one more worker is on its way. So a burst of short tasks costs few wake-ups, and
 * no task waits for one that blocks. This needs no clock, and so works on virtual time too.
 */
final class CallbackQueue implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(CallbackQueue.class);

  private final Executor threads;
  private final int maxWorkers;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger workers = new AtomicInteger();

  /** A worker was asked for, and has not begun. At the limit, the next to finish takes its part. */
  private final AtomicBoolean isWorkerComing = new AtomicBoolean();

  private volatile boolean hasWarned;

  /**
   * @param threads starts each task at once, on a new thread if need be
   */
  CallbackQueue(Executor threads, int maxWorkers) {
    if (maxWorkers < 1) {
      throw new IllegalArgumentException(
          "pekko-raft.max-callback-threads must be at least 1, not " + maxWorkers);
    }
    this.threads = threads;
    this.maxWorkers = maxWorkers;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    callWorker();
  }

  private void callWorker() {
    if (isWorkerComing.get() || !isWorkerComing.compareAndSet(false, true)) {
      return;
    }
    if (workers.getAndIncrement() >= maxWorkers) {
      warnOfLimit();
      return;
    }
    try {
      threads.execute(this::work);
    } catch (RejectedExecutionException systemHasEnded) {
      work();
    }
  }

  private void work() {
    do {
      isWorkerComing.set(false);
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        if (!tasks.isEmpty()) {
          callWorker();
        }
        UserCode.run(task, thrown -> LOG.error("a callback of the application threw", thrown));
      }
    } while (workers.decrementAndGet() >= maxWorkers);
  }

  private void warnOfLimit() {
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "All {} threads for callbacks are busy, so answers to requests wait. Block less in"
              + " callbacks, or raise pekko-raft.max-callback-threads.",
          maxWorkers);
    }
  }
}
