package io.pekkoraft.client;

import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/**
 * The timer that watches the request deadlines of all members and remote clients of a process. It
 * runs only while queues are registered. A tick does not expire requests itself, but notifies the
 * owner of each queue that has overdue requests. Idle members are therefore not woken, and a
 * blocking callback cannot stop the timer. Thread-safe.
 */
public final class ExpiryTimer implements Extension {
  /** Requests end at most this long after their deadline. */
  private static final Duration INTERVAL = Duration.ofMillis(10);

  private static final ExtensionId<ExpiryTimer> ID =
      new ExtensionId<>() {
        @Override
        public ExpiryTimer createExtension(ActorSystem<?> system) {
          return new ExpiryTimer(
              tick -> schedule(system, tick), TimeAndChance.of(system)::monotonicNanos);
        }
      };

  private record Entry(long number, RequestQueue queue, Runnable tell) {}

  private static final long LONGEST_REST_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Function<Runnable, Cancellable> scheduler;
  private final LongSupplier monotonicNanos;
  private final Set<Entry> entries = ConcurrentHashMap.newKeySet();

  /**
   * The queues that may have deadlines, keyed by {@link Entry#number}. A <i>visit</i> is one pass
   * over these queues, which a tick makes when a deadline may be due.
   */
  private final ConcurrentSkipListMap<Long, Entry> watched = new ConcurrentSkipListMap<>();

  /** Whether a queue's earliest deadline has moved closer since the last visit began. */
  private volatile boolean hasEarlierDeadline;

  /** The time of the next visit, unless an earlier deadline is added. */
  private long nextVisitNanos;

  private long added;
  private Runnable furtherTask = () -> {};
  private @Nullable Cancellable ticks;

  /**
   * @param scheduler runs a task at a fixed rate
   */
  ExpiryTimer(Function<Runnable, Cancellable> scheduler, LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
    this.scheduler = scheduler;
  }

  public static ExpiryTimer of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  private static Cancellable schedule(ActorSystem<?> system, Runnable tick) {
    return system
        .scheduler()
        .scheduleAtFixedRate(
            INTERVAL,
            INTERVAL,
            tick,
            system.dispatchers().lookup(DispatcherSelector.fromConfig(Deadlines.DISPATCHER)));
  }

  /**
   * Adds a queue.
   *
   * @param tell arranges for {@link RequestQueue#expire} to be called asynchronously
   * @return an action that removes the queue
   */
  public synchronized Runnable add(RequestQueue queue, Runnable tell) {
    if (ticks == null) {
      ticks = scheduler.apply(this::tick);
    }
    Entry entry = new Entry(added++, queue, tell);
    entries.add(entry);
    queue.setDeadlineListener(() -> watch(entry));
    watch(entry);
    return () -> remove(entry);
  }

  /** Sets a short task to run on every tick. It replaces any task that was set before. */
  public synchronized void alsoRun(Runnable task) {
    furtherTask = task;
  }

  private synchronized void remove(Entry entry) {
    entries.remove(entry);
    watched.remove(entry.number());
    if (entries.isEmpty() && ticks != null) {
      ticks.cancel();
      ticks = null;
    }
  }

  private void watch(Entry entry) {
    watched.put(entry.number(), entry);
    hasEarlierDeadline = true;
    if (!entries.contains(entry)) {
      watched.remove(entry.number());
    }
  }

  private synchronized void tick() {
    long now = monotonicNanos.getAsLong();
    if (hasEarlierDeadline || now - nextVisitNanos >= 0) {
      hasEarlierDeadline = false;
      nextVisitNanos = now + visit();
    }
    furtherTask.run();
  }

  /**
   * Notifies the owners of queues with overdue requests, and returns the time until the next visit
   * is due.
   */
  private long visit() {
    long restNanos = LONGEST_REST_NANOS;
    for (Entry entry : watched.values()) {
      long dueNanos = entry.queue().nanosUntilExpiry();
      restNanos = Math.min(restNanos, dueNanos);
      if (dueNanos == 0) {
        entry.tell().run();
      } else if (!entry.queue().hasDeadlines()) {
        watched.remove(entry.number());
        if (entry.queue().hasDeadlines()) { // a request arrived between check and removal
          watch(entry);
        }
      }
    }
    return restNanos;
  }
}
