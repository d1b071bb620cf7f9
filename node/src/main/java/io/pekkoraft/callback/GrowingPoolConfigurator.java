package io.pekkoraft.callback;

import com.typesafe.config.Config;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;

/**
 * Gives a dispatcher a pool that starts another thread whenever all of its threads are busy.
 * Pekko's own pools queue tasks instead. {@link CallbackQueue} limits the number of threads.
 */
public final class GrowingPoolConfigurator extends ExecutorServiceConfigurator {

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
    return () -> Executors.newCachedThreadPool(named);
  }
}
