package io.pekkoraft.callback;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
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

  /** A worker was asked for, and has not begun. */
  private final AtomicBoolean isWorkerComing = new AtomicBoolean();

  // Guarded by this.
  private int workers;
  private boolean hasWarned;

  /** There was no thread for the worker that is coming: the next to finish takes its part. */
  private boolean isWorkerOwed;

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
    if (!addWorker()) {
      return;
    }
    try {
      threads.execute(this::work);
    } catch (RejectedExecutionException systemHasEnded) {
      work();
    } catch (OutOfMemoryError noThread) { // how the JVM reports the system's limit on threads
      if (!leaveToOtherWorkers()) {
        work();
      }
    }
  }

  private void work() {
    do {
      isWorkerComing.set(false);
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        if (!tasks.isEmpty()) {
          callWorker();
        }
        boolean wasInterrupted = Thread.currentThread().isInterrupted();
        UserCode.run(task, thrown -> LOG.error("a callback of the application threw", thrown));
        if (!wasInterrupted) {
          Thread.interrupted(); // one callback's interrupt must not end the waits of the next
        }
      }
    } while (!retire());
  }

  /** False at the limit. */
  private synchronized boolean addWorker() {
    if (workers >= maxWorkers) {
      oweWorker("pekko-raft.max-callback-threads");
      return false;
    }
    workers++;
    return true;
  }

  /** Takes back {@link #addWorker}; false if there is no other worker. */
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

  /** False if the caller has to go on in place of a worker that got no thread. */
  private synchronized boolean retire() {
    if (isWorkerOwed) {
      isWorkerOwed = false;
      return false;
    }
    workers--;
    return true;
  }
}
