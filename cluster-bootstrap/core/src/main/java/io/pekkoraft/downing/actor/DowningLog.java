package io.pekkoraft.downing.actor;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the events of downing to the log, and keeps the latest ones for the status page.
 * Thread-safe.
 */
public final class DowningLog implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
  private static final int KEPT_EVENTS = 10;

  private static final ExtensionId<DowningLog> ID =
      new ExtensionId<>() {
        @Override
        public DowningLog createExtension(ActorSystem<?> system) {
          return new DowningLog(TimeAndChance.of(system));
        }
      };

  private record Event(long atNanos, String text) {}

  private final TimeAndChance clock;
  private final Deque<Event> events = new ArrayDeque<>();

  private DowningLog(TimeAndChance clock) {
    this.clock = clock;
  }

  public static DowningLog of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  synchronized void note(String text, boolean isFault) {
    if (isFault) {
      LOG.warn("{}", text);
    } else {
      LOG.info("{}", text);
    }
    events.addLast(new Event(clock.monotonicNanos(), text));
    if (events.size() > KEPT_EVENTS) {
      events.removeFirst();
    }
  }

  /** Warns of a fault that was noted earlier and still lasts. The history does not repeat it. */
  void remind(String text) {
    LOG.warn("{}", text);
  }

  /** The latest state changes and expulsions, oldest first. */
  synchronized List<Explanation.Change> history() {
    long now = clock.monotonicNanos();
    return events.stream()
        .map(one -> new Explanation.Change(Duration.ofNanos(now - one.atNanos()), 1, one.text()))
        .toList();
  }

  /**
   * Adds this node's latest state changes and expulsions to the changes that a member's explanation
   * lists. The status page shows those changes as events.
   */
  public Explanation addTo(Explanation why) {
    List<Explanation.Change> changes = new ArrayList<>(history());
    if (changes.isEmpty()) {
      return why;
    }
    changes.addAll(why.changes());
    changes.sort(Comparator.comparing(Explanation.Change::ago).reversed());
    return new Explanation(
        why.status(), why.members(), why.requests(), why.queues(), why.votes(), changes);
  }
}
