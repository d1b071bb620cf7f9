package io.pekkoraft.transport;

import com.typesafe.config.Config;
import io.netty.channel.EventLoop;
import io.pekkoraft.transport.loop.Loop;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * Lets a dispatcher run its actors on the {@link Loop}, the thread that serves the TCP connections.
 * Pekko instantiates this class from the configuration.
 */
public final class LoopExecutorConfigurator extends ExecutorServiceConfigurator {
  private final DispatcherPrerequisites prerequisites;

  /** Called by Pekko. */
  public LoopExecutorConfigurator(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    this.prerequisites = prerequisites;
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(
      String id, ThreadFactory threadFactory) {
    return () -> new OnLoop(Loop.of(prerequisites.eventStream()));
  }

  /** Shutting this executor down only releases its reference to the shared loop. */
  private static final class OnLoop extends AbstractExecutorService {
    private final Loop loop;
    private final EventLoop thread;
    private volatile boolean ended;

    OnLoop(Loop loop) {
      this.loop = loop;
      this.thread = loop.thread();
    }

    @Override
    public void execute(Runnable task) {
      thread.execute(task);
    }

    @Override
    public synchronized void shutdown() {
      if (!ended) {
        ended = true;
        loop.release();
      }
    }

    @Override
    public List<Runnable> shutdownNow() {
      shutdown();
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return ended;
    }

    @Override
    public boolean isTerminated() {
      return ended;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return ended;
    }
  }
}
