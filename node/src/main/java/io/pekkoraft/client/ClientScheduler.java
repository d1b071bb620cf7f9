package io.pekkoraft.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The clock, timers and threads of a {@link GroupClient}: those of an actor system in production,
 * virtual time in the simulator.
 */
public interface ClientScheduler {

  /** Returns the scheduler of an actor system. Look it up once, not for each request. */
  static ClientScheduler of(ActorSystem<?> system) {
    return new ActorSystemScheduler(system);
  }

  /** Reads a monotonic clock, like {@link System#nanoTime}. */
  long monotonicNanos();

  /**
   * Runs a task after a delay, unless the scheduler shuts down before that.
   *
   * @return false if it has shut down already
   */
  boolean schedule(Duration delay, Runnable task);

  /** Runs a task soon, but not on the caller's stack. */
  void execute(Runnable task);

  /**
   * Completes a future that is still incomplete after the delay, or when the scheduler shuts down.
   */
  <T> void completeAfter(CompletableFuture<T> future, Duration delay, Supplier<T> value);

  /** Returns a stage with the same result, on which the application's callbacks may block. */
  <T> CompletionStage<T> handOver(CompletionStage<T> stage);

  /**
   * Returns a stage that completes with true after the delay, or with false if the scheduler shuts
   * down first. The stage is {@linkplain #handOver handed over}.
   */
  default CompletionStage<Boolean> sleep(Duration delay) {
    CompletableFuture<Boolean> slept = new CompletableFuture<>();
    if (schedule(delay, () -> slept.complete(true))) {
      completeAfter(slept, delay.plusDays(1), () -> false); // a shutdown drops scheduled tasks
    } else {
      slept.complete(false);
    }
    return handOver(slept);
  }
}
