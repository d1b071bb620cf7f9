package io.pekkoraft.transport.loop;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.event.EventStream;

/**
 * The event loop of an actor system. One thread both serves the transport's sockets and runs the
 * members' actors, so that a received message needs no thread switch. The loop is
 * reference-counted.
 */
public final class Loop {
  /** Keyed by the event stream, which both an actor system and its dispatchers can access. */
  private static final Map<EventStream, Loop> LOOPS = new WeakHashMap<>();

  @SuppressWarnings("deprecation") // its successor would shut out an application with Netty 4.1
  private final EventLoopGroup group =
      new NioEventLoopGroup(1, new DefaultThreadFactory("pekko-raft-loop", true));

  private final ScheduledExecutorService watching =
      Executors.newSingleThreadScheduledExecutor(
          new DefaultThreadFactory("pekko-raft-watchdog", true));
  private int holders;

  private Loop() {
    long millis = Watchdog.INTERVAL.toMillis();
    var unused =
        watching.scheduleWithFixedDelay(
            new Watchdog(thread())::check, millis, millis, TimeUnit.MILLISECONDS);
  }

  /** Acquires the loop of an actor system. The caller must {@link #release} it. */
  public static Loop of(EventStream system) {
    synchronized (LOOPS) {
      Loop loop = LOOPS.computeIfAbsent(system, first -> new Loop());
      loop.holders++;
      return loop;
    }
  }

  public EventLoop thread() {
    return group.next();
  }

  public void release() {
    synchronized (LOOPS) {
      holders--;
      if (holders == 0) {
        LOOPS.values().remove(this);
        watching.shutdown();
        Future<?> unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      }
    }
  }
}
