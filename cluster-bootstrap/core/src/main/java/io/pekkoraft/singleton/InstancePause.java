package io.pekkoraft.singleton;

import io.pekkoraft.mailbox.Descendants;
import io.pekkoraft.mailbox.PausableQueue;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pause of a singleton's instance, which has no valid lease. The {@link InstanceQueue} holds
 * back the instance's own messages. This class pauses its descendants, and decides when it has to
 * be stopped. Only a stop ends the instance's streams, and a host that is cut off never learns that
 * a successor runs.
 *
 * <p>The {@link SingletonHost} runs this, because the {@link Tenure} can be blocked on the full
 * mailbox of a paused instance.
 */
final class InstancePause {
  private static final Logger LOG = LoggerFactory.getLogger(RaftSingleton.class);

  /**
   * The longest pause, in election timeouts. A follower waits up to two of them before it stands
   * for election, and as long again after a split vote. One more is left for the first commit.
   */
  private static final int LIMIT = 5;

  private final String name;
  private final long token;
  private final InstanceQueue queue;
  private final Descendants descendants;
  private final Tenure.Local local;
  private final BooleanSupplier isCutOff;
  private final TimeAndChance clock;
  private final long electionNanos;
  private long checkedNanos;

  /** When the process was first found to be cut off from the members; null while it is not. */
  private @Nullable Long cutOffSinceNanos;

  /** Leaves out the time in which the process was frozen, and could not ask for a lease. */
  private long lastedNanos;

  InstancePause(
      ActorSystem<?> system,
      String name,
      long token,
      InstanceQueue queue,
      Tenure.Local local,
      BooleanSupplier isCutOff) {
    this.name = name;
    this.token = token;
    this.queue = queue;
    this.local = local;
    this.isCutOff = isCutOff;
    descendants = new Descendants(queue.instance());
    clock = TimeAndChance.of(system);
    electionNanos = system.settings().config().getDuration("pekko-raft.election-timeout").toNanos();
    checkedNanos = clock.monotonicNanos();
    local.counters().paused(queue::numberOfMessages);
    LOG.warn(
        "Singleton '{}' with token {} is paused: its lease has expired and is not renewed yet",
        name,
        token);
  }

  /** Call this at once, and then regularly. Returns the reason if the instance has to stop. */
  Optional<String> check() {
    descendants.pause();
    long now = clock.monotonicNanos();
    lastedNanos += Math.min(now - checkedNanos, electionNanos);
    checkedNanos = now;
    local.budget().measure();
    if (local.budget().isSpent()) {
      return Optional.of("has too many waiting messages for the heap");
    }
    // No election helps a host that is cut off, and its successor is about to start. The short wait
    // lets a process that was frozen open its connections again.
    if (staysCutOff(now) && lastedNanos >= electionNanos / 4) {
      return Optional.of("has no lease, and reaches no majority of the members");
    }
    return lastedNanos >= LIMIT * electionNanos
        ? Optional.of("has had no lease for " + Duration.ofNanos(lastedNanos).toMillis() + " ms")
        : Optional.empty();
  }

  /**
   * One check proves nothing, because a frozen member is not reached from the moment when its
   * connection is found silent until its machine has accepted the next one.
   */
  private boolean staysCutOff(long now) {
    if (!isCutOff.getAsBoolean()) {
      cutOffSinceNanos = null;
      return false;
    }
    if (cutOffSinceNanos == null) {
      cutOffSinceNanos = now;
    }
    return now - cutOffSinceNanos >= Tenure.POLL_INTERVAL.toNanos();
  }

  /** Lets the instance and its descendants go on. */
  void end() {
    local.counters().resumed();
    local.budget().reset();
    descendants.resume();
    PausableQueue.wake(queue.instance());
    LOG.warn("Singleton '{}' with token {} goes on: its lease is valid again", name, token);
  }
}
