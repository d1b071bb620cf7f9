package io.pekkoraft.journal.operator;

import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;

/** The deadline of a request. */
record TimeLimit(ActorSystem<?> system, long endNanos) {
  static final String OVER =
      "The request has not ended in time. Check the health of the journal, or allow more time.";

  static TimeLimit in(ActorSystem<?> system, Duration timeout) {
    return new TimeLimit(
        system,
        TimeAndChance.of(system).monotonicNanos() + RequestQueue.bounded(timeout).toNanos());
  }

  Duration left() {
    return Duration.ofNanos(Math.max(0, endNanos - TimeAndChance.of(system).monotonicNanos()));
  }

  /**
   * Returns the remaining time, minus a margin that leaves time to report a failure before the
   * deadline.
   */
  Duration leftWithMargin() {
    Duration left = left();
    return left.minus(Collections.min(List.of(left.dividedBy(10), Duration.ofSeconds(10))));
  }

  /** Throws if the deadline has passed, which stops the work of a timed-out request. */
  void check() {
    if (left().isZero()) {
      throw new CompletionException(new TimeoutException(OVER));
    }
  }

  /** Fails the given stage, not a copy of it, when the deadline passes. */
  <T> CompletableFuture<T> bound(CompletionStage<T> stage) {
    return Deadlines.fail(system, stage.toCompletableFuture(), left(), OVER);
  }
}
