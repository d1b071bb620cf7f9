package io.pekkoraft.singleton;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.Dropped;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts what happens to one singleton in this process. Safe to use from any thread. */
final class SingletonCounters {
  private static final Logger LOG = LoggerFactory.getLogger(RaftSingleton.class);
  private static final long QUIET_AFTER_WARNING_NANOS = 10_000_000_000L;

  /** Two tokens that are given up within this time show that a new token does not help. */
  private static final long GIVEN_UP_AGAIN_NANOS = 60_000_000_000L;

  private final String name;
  private final ActorSystem<?> system;
  private final LongSupplier nanoTime;
  private final AtomicInteger buffered = new AtomicInteger();
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong pauses = new AtomicLong();
  private final AtomicLong lastWarning;
  private volatile boolean offered;
  private volatile boolean hasHosted;
  private volatile boolean hasBegunHandOver;
  private volatile OptionalLong token = OptionalLong.empty();

  /** The length of the paused instance's mailbox; null unless an instance is paused. */
  private volatile @Nullable IntSupplier kept;

  private volatile Optional<String> actingAt = Optional.empty();
  private volatile long absentSinceNanos;
  private volatile boolean hasStoppedItself;
  private long gaveUpNanos;
  private volatile long failingUntilNanos;
  private volatile BackOffTime backOff = BackOffTime.NONE;

  SingletonCounters(String name, ActorSystem<?> system, LongSupplier nanoTime) {
    this.name = name;
    this.system = system;
    this.nanoTime = nanoTime;
    lastWarning = new AtomicLong(nanoTime.getAsLong() - QUIET_AFTER_WARNING_NANOS);
    absentSinceNanos = nanoTime.getAsLong();
    failingUntilNanos = absentSinceNanos;
    gaveUpNanos = absentSinceNanos - GIVEN_UP_AGAIN_NANOS;
  }

  void markOffered() {
    offered = true;
  }

  void hosts(OptionalLong newToken) {
    token = newToken;
    kept = null;
    backOff = BackOffTime.NONE;
    hasHosted = true;
  }

  /** True if an instance has ever run in this process. */
  boolean hasHosted() {
    return hasHosted;
  }

  void beginsHandOver() {
    hasBegunHandOver = true;
  }

  boolean hasBegunHandOver() {
    return hasBegunHandOver;
  }

  boolean isHosting() {
    return token.isPresent();
  }

  /** Returns the token of the instance in this process, unless there is none or it is paused. */
  OptionalLong actingToken() {
    return kept == null ? token : OptionalLong.empty();
  }

  void actsAt(@Nullable String path) {
    absentSinceNanos = nanoTime.getAsLong();
    actingAt = Optional.ofNullable(path);
    if (path != null) {
      hasStoppedItself = false;
    }
  }

  void stoppedItself() {
    hasStoppedItself = true;
  }

  /** Records that the instance begins or ceases to wait for a restart by its supervisor. */
  void backsOff(boolean waits) {
    backOff = backOff.changed(waits, nanoTime.getAsLong());
  }

  /** Records that a refused token was given up. Only the host calls this. */
  void gaveUp() {
    long now = nanoTime.getAsLong();
    if (now - gaveUpNanos < GIVEN_UP_AGAIN_NANOS) {
      keepsFailing();
    }
    gaveUpNanos = now;
  }

  /** Records a failure that has followed too many others. It is reported for a minute. */
  void keepsFailing() {
    failingUntilNanos = nanoTime.getAsLong() + GIVEN_UP_AGAIN_NANOS;
  }

  void worksAgain() {
    failingUntilNanos = nanoTime.getAsLong();
  }

  /**
   * Returns true if no instance has been known for the given time, the instance has waited so long
   * for restarts, or it keeps failing. An instance that has stopped itself may have finished its
   * job, so it counts only when messages wait for it.
   */
  boolean worksNowhere(Duration patience) {
    long now = nanoTime.getAsLong();
    boolean isAbsent = actingAt.isEmpty() && now - absentSinceNanos > patience.toNanos();
    return (isAbsent && !(hasStoppedItself && isProxyEmpty()))
        || backOff.nanosAt(now) > patience.toNanos()
        || failingUntilNanos - now > 0;
  }

  void paused(IntSupplier waiting) {
    pauses.incrementAndGet();
    kept = waiting;
  }

  void resumed() {
    kept = null;
  }

  void buffered(int change) {
    buffered.addAndGet(change);
  }

  boolean isProxyEmpty() {
    return buffered.get() == 0;
  }

  /**
   * Counts a dropped message and publishes {@link Dropped}, which Pekko logs like a dead letter.
   */
  void dropped(Object message, ActorRef<?> recipient) {
    long sum = dropped.incrementAndGet();
    Adapter.toClassic(system)
        .eventStream()
        .publish(
            new Dropped(
                message,
                "too many messages wait in the proxy of singleton " + name,
                Adapter.toClassic(system).deadLetters(),
                Adapter.toClassic(recipient)));
    long now = nanoTime.getAsLong();
    long last = lastWarning.get();
    if (now - last >= QUIET_AFTER_WARNING_NANOS && lastWarning.compareAndSet(last, now)) {
      LOG.warn(
          "Singleton '{}': too many messages wait in the proxy, the oldest are dropped: {} since"
              + " the start of this process. The limit is {}.buffer-size, unless init was given"
              + " another size.",
          name,
          sum,
          SingletonConfiguration.ROOT);
    }
  }

  SingletonStatus status() {
    IntSupplier waiting = kept;
    return new SingletonStatus(
        name,
        offered,
        token,
        waiting != null,
        actingAt,
        buffered.get(),
        waiting == null ? 0 : waiting.getAsInt(),
        dropped.get(),
        pauses.get());
  }
}
