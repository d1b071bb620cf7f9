package io.pekkoraft.callback;

import com.typesafe.config.Config;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;

/**
 * Gives a dispatcher a pool that starts another thread whenever all of its threads are busy.
 * Pekko's own pools queue tasks instead. {@link CallbackQueue} limits the number of threads.
 */
public final class GrowingPoolConfigurator extends ExecutorServiceConfigurator {
  /**
   * The time after which an idle thread ends. It is short, because Pekko can miss the shutdown of a
   * pool that runs callbacks during the termination, and the threads would keep the JVM alive.
   */
  private static final long IDLE_SECONDS = 1;

  /** Called by Pekko, for a dispatcher's {@code executor}. */
  public GrowingPoolConfigurator(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    ThreadFactory named =
        threads instanceof MonitorableThreadFactory pekkos
            ? pekkos.withName(pekkos.name() + "-" + id)
            : threads;
    return () ->
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), named);
  }
}
