package io.pekkoraft.testkit.fullstack.process;

import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * Creates the executors for all dispatchers of a simulated machine. Their tasks run on the
 * simulation thread. Pekko instantiates this class from a dispatcher's {@code executor} setting.
 */
@InternalApi
public final class PumpedExecutors extends ExecutorServiceConfigurator {
  /**
   * The dispatcher of Pekko's logging actors. Their tasks do not count as steps of the simulation,
   * so that the logging level cannot change a run.
   */
  static final String LOG_DISPATCHER = "pekko.actor.simulated-log-dispatcher";

  private final MachineBoot boot = MachineBoot.current();

  /** Called by Pekko. */
  public PumpedExecutors(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(
      String id, ThreadFactory threadFactory) {
    return () -> create(id);
  }

  private ExecutorService create(String id) {
    if (id.equals(LOG_DISPATCHER)) {
      return new LogThread(boot);
    }
    return boot.machine().isDiskThread(id) ? new DiskThread(boot, id) : new Pumped(boot, id);
  }

  private static class Pumped extends AbstractExecutorService {
    final MachineBoot boot;
    private final String dispatcher;
    private boolean shutdown;

    Pumped(MachineBoot boot, String dispatcher) {
      this.boot = boot;
      this.dispatcher = dispatcher;
    }

    @Override
    public void execute(Runnable task) {
      if (shutdown) {
        throw new RejectedExecutionException("this executor is shut down");
      }
      startUnlessHanging(task);
    }

    private void startUnlessHanging(Runnable task) {
      if (!boot.machine().defers(dispatcher, () -> startUnlessHanging(task))) {
        start(task);
      }
    }

    void start(Runnable task) {
      boot.execute(task);
    }

    @Override
    public void shutdown() {
      shutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
      shutdown = true;
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return shutdown;
    }

    @Override
    public boolean isTerminated() {
      return shutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return true;
    }
  }

  /**
   * The executor for Pekko's logging. It runs tasks even while the process hangs or is paused. If
   * it deferred a task, the task would later count as a step of the simulation, and logging would
   * then change the run.
   */
  private static final class LogThread extends Pumped {
    LogThread(MachineBoot boot) {
      super(boot, LOG_DISPATCHER);
    }

    @Override
    public void execute(Runnable task) {
      if (!boot.isOver()) {
        boot.time().betweenSteps(task);
      }
    }
  }

  /** Runs tasks one at a time, each delayed by the disk's latency. */
  private static final class DiskThread extends Pumped {
    private long freeNanos;

    DiskThread(MachineBoot boot, String dispatcher) {
      super(boot, dispatcher);
    }

    @Override
    void start(Runnable task) {
      long latency = boot.machine().disk().latencyNanos();
      long now = boot.time().nowNanos();
      if (latency == 0 && freeNanos <= now) {
        boot.execute(task);
        return;
      }
      freeNanos = Math.max(freeNanos, now) + latency;
      boot.after(freeNanos - now, task);
    }
  }
}
