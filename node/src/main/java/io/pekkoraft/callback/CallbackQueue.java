package io.pekkoraft.callback;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks that are usually short, but may block, without waking a thread for each task.
 *
 * <p>A worker takes tasks until the queue is empty. Before it runs a task, it requests another
 * worker if more tasks are queued. A burst of short tasks therefore wakes few threads, and no task
 * waits behind a blocked one. A pool of fixed size would deadlock if callbacks that wait for other
 * requests occupied all its threads. Tasks run in no defined order. The queue needs no clock, so it
 * also works on virtual time.
 */
final class CallbackQueue implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(CallbackQueue.class);

  private final Executor threads;
  private final int maxWorkers;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** Whether a worker has been requested but has not started yet. */
  private final AtomicBoolean isWorkerRequested = new AtomicBoolean();

  // Guarded by this.
  private int workers;
  private boolean hasWarned;

  /**
   * Whether a requested worker could not start because of a limit on threads. The next worker that
   * finishes keeps running in its place.
   */
  private boolean isWorkerOwed;

  /**
   * @param threads an executor that starts each task at once, on a new thread if necessary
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
    requestWorker();
  }

  private void requestWorker() {
    if (isWorkerRequested.get() || !isWorkerRequested.compareAndSet(false, true)) {
      return;
    }
    if (!addWorker()) {
      return;
    }
    try {
      threads.execute(this::work);
    } catch (RejectedExecutionException systemHasEnded) {
      work();
    } catch (OutOfMemoryError noThread) { // the operating system's thread limit is reached
      if (!leaveToOtherWorkers()) {
        work();
      }
    }
  }

  private void work() {
    do {
      isWorkerRequested.set(false);
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        if (!tasks.isEmpty()) {
          requestWorker();
        }
        boolean wasInterrupted = Thread.currentThread().isInterrupted();
        UserCode.run(task, thrown -> LOG.error("a callback of the application threw", thrown));
        if (!wasInterrupted) {
          Thread.interrupted(); // an interrupt must not leak into the next callback
        }
      }
    } while (!retire());
  }

  /** Counts one more worker, or returns false if the limit is reached. */
  private synchronized boolean addWorker() {
    if (workers >= maxWorkers) {
      oweWorker("pekko-raft.max-callback-threads");
      return false;
    }
    workers++;
    return true;
  }

  /** Undoes {@link #addWorker}, or returns false if there is no other worker. */
  private synchronized boolean leaveToOtherWorkers() {
    if (workers == 1) {
      return false;
    }
    workers--;
    oweWorker("the operating system's limit on threads");
    return true;
  }

  private synchronized void oweWorker(String limit) {
    isWorkerOwed = true;
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "All {} threads for callbacks are busy, so answers to requests wait. Block less in"
              + " callbacks, or raise {}.",
          workers,
          limit);
    }
  }

  /**
   * Removes the calling worker, or returns false if it must keep running in place of a worker that
   * could not start.
   */
  private synchronized boolean retire() {
    if (isWorkerOwed) {
      isWorkerOwed = false;
      return false;
    }
    workers--;
    return true;
  }
}
