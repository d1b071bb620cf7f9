package io.pekkoraft.host;

import java.util.concurrent.ThreadPoolExecutor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.dispatch.Dispatcher;
import org.apache.pekko.dispatch.ExecutorServiceDelegate;
import org.jspecify.annotations.Nullable;

/**
 * Enlarges the state machines' thread pool while all of its threads are blocked, so that stuck
 * groups do not stop the other groups. A pool that still completes tasks does not grow, so groups
 * that are merely busy stay limited to the configured number of threads. A single-threaded pool
 * never grows, because the application may rely on its state machines not running concurrently.
 */
final class SpareThreads {
  /**
   * The pool counts as blocked after this many consecutive checks with queued tasks and no
   * completed task.
   */
  static final int PATIENCE = 5;

  private static final int MAX_THREADS = 1024;

  private @Nullable ThreadPoolExecutor watched;
  private int configuredCore;
  private int configuredMaximum;
  private long completed;
  private int checksWithoutProgress;

  /**
   * Returns a task that checks whether the pool is blocked, and which must be run regularly. The
   * task does nothing unless the dispatcher has a thread pool.
   */
  static Runnable checkOf(ActorSystem<?> system, String dispatcherId) {
    if (!(system.dispatchers().lookup(DispatcherSelector.fromConfig(dispatcherId))
        instanceof Dispatcher dispatcher)) {
      return () -> {};
    }
    SpareThreads spares = new SpareThreads();
    return () -> {
      ExecutorServiceDelegate present = dispatcher.executorService();
      if (present.executor() instanceof ThreadPoolExecutor pool) {
        spares.check(pool);
      }
    };
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  synchronized void check(ThreadPoolExecutor pool) {
    if (pool != watched) { // Pekko replaces the pool of a dispatcher that was unused
      watched = pool;
      configuredCore = pool.getCorePoolSize();
      configuredMaximum = pool.getMaximumPoolSize();
    }
    int size = pool.getCorePoolSize();
    int waiting = pool.getQueue().size();
    if (waiting == 0) {
      checksWithoutProgress = 0;
      if (size > configuredCore) {
        resize(pool, Math.min(size, configuredCore + pool.getActiveCount()));
      }
    } else if (isBlocked(pool) && size > 1 && size < MAX_THREADS) {
      resize(pool, Math.min(MAX_THREADS, size + Math.min(size, waiting)));
    }
  }

  private boolean isBlocked(ThreadPoolExecutor pool) {
    long before = completed;
    completed = pool.getCompletedTaskCount();
    checksWithoutProgress = completed == before ? Math.min(PATIENCE, checksWithoutProgress + 1) : 0;
    return checksWithoutProgress == PATIENCE && pool.getActiveCount() >= pool.getCorePoolSize();
  }

  /**
   * Changes the sizes in an order that keeps the core size from ever exceeding the maximum size.
   */
  private void resize(ThreadPoolExecutor pool, int size) {
    pool.setMaximumPoolSize(Math.max(size, pool.getMaximumPoolSize()));
    try {
      pool.setCorePoolSize(size);
    } catch (OutOfMemoryError noThread) { // how the JVM reports the system's limit on threads
      pool.setCorePoolSize(configuredCore);
      checksWithoutProgress = 0;
    }
    pool.setMaximumPoolSize(Math.max(pool.getCorePoolSize(), configuredMaximum));
  }
}
