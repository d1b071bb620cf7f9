package io.pekkoraft.host;

import io.pekkoraft.client.RequestQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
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

  private final Function<Runnable, Cancellable> scheduler;
  private final Set<Entry> members = ConcurrentHashMap.newKeySet();

  /** The members that may have deadlines, by their numbers. A tick visits only these. */
  private final ConcurrentSkipListMap<Long, Entry> watched = new ConcurrentSkipListMap<>();

  private long added;
  private @Nullable Cancellable ticks;

  /**
   * @param scheduler runs a task at a fixed rate
   */
  ExpiryTimer(Function<Runnable, Cancellable> scheduler) {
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
    if (!members.contains(member)) {
      watched.remove(member.number());
    }
  }

  private void tick() {
    for (Entry member : watched.values()) {
      if (member.queue().needsExpiry()) {
        member.tell().run();
      } else if (!member.queue().hasDeadlines()) {
        watched.remove(member.number());
        if (member.queue().hasDeadlines()) { // a request came just before the removal
          watch(member);
        }
      }
    }
  }
}
