package io.pekkoraft.downing.actor;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.Expulsion.Cause;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts this node's pauses, and the network cuts and expulsions that it learns of. Two
 * actors report these events. The agent renews this node's lease, and the arbiter grants node
 * leases while this process leads the coordination group. Thread-safe.
 */
public final class DowningStatus implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
  private static final int KEPT_EVENTS = 10;
  private static final int KEPT_EXPELLED = 1000;
  private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long LONG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(25);

  private static final ExtensionId<DowningStatus> ID =
      new ExtensionId<>() {
        @Override
        public DowningStatus createExtension(ActorSystem<?> system) {
          return new DowningStatus(TimeAndChance.of(system));
        }
      };

  private record Event(long atNanos, String text) {}

  private final TimeAndChance clock;
  private final Deque<Event> events = new ArrayDeque<>();
  private final Map<Cause, Long> expulsions = new HashMap<>();
  private final Deque<Expulsion> announced = new ArrayDeque<>();
  private String brokenLinks = "";
  private boolean isStuckAtCut;
  private @Nullable State state;
  private String reason = "";
  private long loggedNanos;
  private long changedNanos;
  private boolean isPausedLong;
  private long pauses;
  private long stops;

  private DowningStatus(TimeAndChance clock) {
    this.clock = clock;
    loggedNanos = clock.monotonicNanos();
  }

  public static DowningStatus of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  synchronized void update(State next, String why, long nowNanos) {
    State before = state;
    boolean isNews = next != before || (next == State.WAITING && !why.equals(reason));
    changedNanos = next == before ? changedNanos : nowNanos;
    isPausedLong = next == State.PAUSED && nowNanos - changedNanos >= LONG_PAUSE_NANOS;
    state = next;
    reason = why;
    boolean isFault = next != State.RUNNING && next != State.ENDED;
    if (isNews) {
      pauses += before == State.RUNNING && isFault ? 1 : 0;
      stops += next == State.STOPPED ? 1 : 0;
      loggedNanos = nowNanos;
      note(describe(), isFault && next != State.WAITING);
    } else if (isFault && nowNanos - loggedNanos >= REMINDER_NANOS) {
      loggedNanos = nowNanos;
      LOG.warn("{}", describe());
    }
  }

  synchronized void abortedWork() {
    note(
        "this Cluster node shuts down before all its entities and singletons have finished, which"
            + " delays their successors. If they need more time, raise the timeouts of the phases"
            + " cluster-sharding-shutdown-region and cluster-exiting",
        true);
  }

  /** Records an expulsion once, although both the arbiter and the agent may report it. */
  synchronized void expelled(Expulsion expulsion) {
    if (announced.contains(expulsion)) {
      return;
    }
    announced.addLast(expulsion);
    if (announced.size() > KEPT_EXPELLED) {
      announced.removeFirst();
    }
    expulsions.merge(expulsion.cause(), 1L, Long::sum);
    note("the Cluster node " + expulsion, expulsion.cause() != Cause.LEFT);
  }

  /**
   * @param links a description of the broken links if this process leads and a network cut has
   *     lasted longer than the setting {@code heal-within}, and otherwise an empty string
   */
  synchronized void cut(String links, boolean isStuck) {
    if (!links.isEmpty() && (!links.equals(brokenLinks) || isStuck != isStuckAtCut)) {
      String outcome =
          isStuck
              ? ". No node is expelled, because a group would lose its majority. Repair the"
                  + " network, or start the voters that are down"
              : "";
      note("a cut between Cluster nodes has not healed: " + links + outcome, true);
    }
    brokenLinks = links;
    isStuckAtCut = isStuck;
  }

  public synchronized boolean isStuckAtCut() {
    return isStuckAtCut;
  }

  private void note(String text, boolean isFault) {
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

  /** Null in a process that holds no node lease. */
  public synchronized @Nullable State state() {
    return state;
  }

  /** The state with its reason, or empty in a process that holds no node lease. */
  public synchronized String describe() {
    if (state == null) {
      return "";
    }
    return "this Cluster node "
        + switch (state) {
          case RUNNING -> "holds its lease, and runs entities and singletons";
          case WAITING -> "runs no entities or singletons because " + reason;
          case PAUSED -> "has paused its entities and singletons because " + reason;
          case STOPPED -> "has stopped its entities and singletons because " + reason;
          case ENDED -> "stops its entities and singletons for good because " + reason;
        };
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

  /**
   * Returns the node's health. The node still counts as ready during a short pause, because an
   * election can pause all nodes for a moment.
   */
  public synchronized RaftHealth health() {
    return state == null || state == State.RUNNING || (state == State.PAUSED && !isPausedLong)
        ? RaftHealth.GOOD
        : new RaftHealth(state != State.ENDED, false, describe());
  }

  public synchronized long pauses() {
    return pauses;
  }

  public synchronized long stops() {
    return stops;
  }

  public synchronized long expulsions(Cause cause) {
    return expulsions.getOrDefault(cause, 0L);
  }
}
