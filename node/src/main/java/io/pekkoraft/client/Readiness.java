package io.pekkoraft.client;

import io.pekkoraft.api.RaftHealth;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/**
 * Implements one call of {@link io.pekkoraft.api.RaftClient#whenReady} by polling a health check.
 */
public final class Readiness {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final ClientScheduler scheduler;
  private final Supplier<CompletionStage<RaftHealth>> health;
  private final long endNanos;
  private final CompletableFuture<Done> ready = new CompletableFuture<>();

  /** The latest health, which is used if a poll is not answered by the deadline. */
  private volatile RaftHealth latest = new RaftHealth(true, false, "the member has not answered");

  private Readiness(
      ClientScheduler scheduler, Duration timeout, Supplier<CompletionStage<RaftHealth>> health) {
    this.scheduler = scheduler;
    this.health = health;
    this.endNanos = scheduler.monotonicNanos() + RequestQueue.bounded(timeout).toNanos();
  }

  /**
   * @param health the health check. It is given a short time to answer even if the timeout is zero
   * @return a stage for the application; cancelling it ends the polling
   */
  public static CompletionStage<Done> await(
      ClientScheduler scheduler, Duration timeout, Supplier<CompletionStage<RaftHealth>> health) {
    Readiness readiness = new Readiness(scheduler, timeout, health);
    readiness.poll();
    return readiness.ready;
  }

  private void poll() {
    CompletableFuture<RaftHealth> answer = health.get().toCompletableFuture().copy();
    if (!answer.isDone()) {
      long patienceNanos = Math.max(endNanos - scheduler.monotonicNanos(), PAUSE.toNanos());
      scheduler.completeAfter(answer, Duration.ofNanos(patienceNanos), () -> latest);
    }
    var unused =
        scheduler
            .handOver(answer)
            .whenComplete((now, failure) -> {
              if (failure == null) {
                decide(now);
              } else {
                ready.completeExceptionally(failure);
              }
            });
  }

  private void decide(RaftHealth now) {
    latest = now;
    long leftNanos = endNanos - scheduler.monotonicNanos();
    if (now.ready()) {
      ready.complete(Done.done());
    } else if (!now.alive()) {
      ready.completeExceptionally(
          new IllegalStateException("the group will not become ready here: " + now.reason()));
    } else if (leftNanos <= 0) {
      ready.completeExceptionally(new TimeoutException("the group is not ready: " + now.reason()));
    } else if (!ready.isDone()) {
      var unused =
          scheduler
              .sleep(Duration.ofNanos(Math.min(leftNanos, PAUSE.toNanos())))
              .thenAccept(this::wakeUp);
    }
  }

  private void wakeUp(boolean hasSlept) {
    if (hasSlept) {
      poll();
    } else {
      ready.completeExceptionally(
          new IllegalStateException("the actor system ended before the group was ready"));
    }
  }
}
