package io.pekkoraft.host;

import io.pekkoraft.client.RequestQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * The one timer that watches the deadlines of the requests of all members in a process. It runs
 * only while there are members. A tick ends no request itself: it sends a message to each member
 * that has overdue ones. So an idle member costs nothing, and a callback that blocks in one member
 * does not stop the timer. Safe to use from any thread.
 */
final class ExpiryTimer {
  private record Entry(long number, RequestQueue queue, Runnable tell) {}

  private static final long LONGEST_REST_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Function<Runnable, Cancellable> scheduler;
  private final LongSupplier monotonicNanos;
  private final Set<Entry> members = ConcurrentHashMap.newKeySet();

  /** The members that may have deadlines, by their numbers. A tick visits only these. */
  private final ConcurrentSkipListMap<Long, Entry> watched = new ConcurrentSkipListMap<>();

  /** Whether a member has got an earlier deadline since the last visit began. */
  private volatile boolean hasNews;

  /** Without news, no member needs a visit before this time. */
  private long nextVisitNanos;

  private long added;
  private @Nullable Cancellable ticks;

  /**
   * @param scheduler runs a task at a fixed rate
   */
  ExpiryTimer(Function<Runnable, Cancellable> scheduler, LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
    this.scheduler = scheduler;
  }

  /**
   * Adds a member.
   *
   * @param tell sends the message on which {@link RequestQueue#expire} is called
   * @return removes the member
   */
  synchronized Runnable add(RequestQueue queue, Runnable tell) {
    if (ticks == null) {
      ticks = scheduler.apply(this::tick);
    }
    Entry member = new Entry(added++, queue, tell);
    members.add(member);
    queue.tellDeadlines(() -> watch(member));
    watch(member);
    return () -> remove(member);
  }

  int memberCount() {
    return members.size();
  }

  private synchronized void remove(Entry member) {
    members.remove(member);
    watched.remove(member.number());
    if (members.isEmpty() && ticks != null) {
      ticks.cancel();
      ticks = null;
    }
  }

  private void watch(Entry member) {
    watched.put(member.number(), member);
    hasNews = true;
    if (!members.contains(member)) {
      watched.remove(member.number());
    }
  }

  private synchronized void tick() {
    long now = monotonicNanos.getAsLong();
    if (hasNews || now - nextVisitNanos >= 0) {
      hasNews = false;
      nextVisitNanos = now + visit();
    }
  }

  /** Returns the time until the next visit is due. */
  private long visit() {
    long restNanos = LONGEST_REST_NANOS;
    for (Entry member : watched.values()) {
      long dueNanos = member.queue().nanosUntilExpiry();
      restNanos = Math.min(restNanos, dueNanos);
      if (dueNanos == 0) {
        member.tell().run();
      } else if (!member.queue().hasDeadlines()) {
        watched.remove(member.number());
        if (member.queue().hasDeadlines()) { // a request came just before the removal
          watch(member);
        }
      }
    }
    return restNanos;
  }
}
