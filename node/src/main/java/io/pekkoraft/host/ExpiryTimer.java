package io.pekkoraft.host;

import io.pekkoraft.client.RequestQueue;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * The one timer that watches the deadlines of the requests of all members in a process. It runs
 * only while there are members. A tick ends no request itself: it sends a message to each member
 * that has overdue ones. So an idle member gets no message, and a callback that blocks in one
 * member does not stop the timer. Safe to use from any thread.
 */
final class ExpiryTimer {
  private record Entry(RequestQueue queue, Runnable tell) {}

  private final Function<Runnable, Cancellable> scheduler;
  private final List<Entry> members = new CopyOnWriteArrayList<>();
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
    Entry member = new Entry(queue, tell);
    members.add(member);
    return () -> remove(member);
  }

  private synchronized void remove(Entry member) {
    members.remove(member);
    if (members.isEmpty() && ticks != null) {
      ticks.cancel();
      ticks = null;
    }
  }

  private void tick() {
    for (Entry member : members) {
      if (member.queue().needsExpiry()) {
        member.tell().run();
      }
    }
  }
}
