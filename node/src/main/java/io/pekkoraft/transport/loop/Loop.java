package io.pekkoraft.transport.loop;

import io.netty.channel.EventLoop;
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
 * The event loop of an actor system: one thread that serves the transport's sockets and runs the
 * members' actors, so that between the network and a role no thread has to be woken. It lives as
 * long as somebody holds it.
 */
public final class Loop {
  /** By what an actor system and its dispatchers have in common. */
  private static final Map<EventStream, Loop> LOOPS = new WeakHashMap<>();

  private final NioEventLoopGroup group =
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

  /** The loop of an actor system; to be given back by {@link #release}. */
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
