package io.pekkoraft.journal.placement;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.RequestQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/** Reads and changes the {@link PlacementTable}, through a member or a remote client. */
public record TableClient(RaftClient group, ClientScheduler scheduler) {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_ATTEMPT = Duration.ofSeconds(2);

  /** Makes one attempt to read the present table. */
  CompletionStage<Optional<PlacementTable>> read(Duration timeout) {
    return group
        .read(new byte[0], ReadConsistency.linearizable(), timeout)
        .thenApply(
            outcome ->
                outcome instanceof ReadOutcome.Answered answered
                    ? Optional.of(TableFormat.decode(answered.answer()))
                    : Optional.empty());
  }

  /** Makes one attempt, and completes with true if that has certainly succeeded. */
  CompletionStage<Boolean> replace(PlacementTable expected, PlacementTable next, Duration timeout) {
    if (next.equals(expected)) {
      return CompletableFuture.completedFuture(true);
    }
    return group
        .propose(PlacementMachine.replace(expected, next), timeout)
        .thenApply(
            outcome ->
                outcome instanceof Outcome.Committed committed && committed.result()[0] == 1);
  }

  /**
   * Applies an idempotent change to the present table, and tries again until the timeout.
   *
   * @return a stage with the new table. It fails with what {@code change} throws, or with a {@link
   *     TimeoutException}
   */
  public CompletionStage<PlacementTable> update(
      UnaryOperator<PlacementTable> change, Duration timeout) {
    CompletableFuture<PlacementTable> result = new CompletableFuture<>();
    attempt(change, scheduler.monotonicNanos() + RequestQueue.bounded(timeout).toNanos(), result);
    return scheduler.handOver(result);
  }

  private void attempt(
      UnaryOperator<PlacementTable> change,
      long deadline,
      CompletableFuture<PlacementTable> result) {
    var unused =
        read(timeLeft(deadline))
            .thenCompose(
                present -> {
                  if (present.isEmpty()) {
                    return CompletableFuture.completedFuture(false);
                  }
                  PlacementTable next = change.apply(present.get());
                  return replace(present.get(), next, timeLeft(deadline))
                      .thenApply(isDone -> isDone && result.complete(next));
                })
            .thenCompose(
                isDone ->
                    result.isDone() || timeLeft(deadline).compareTo(PAUSE) <= 0
                        ? CompletableFuture.completedFuture(false)
                        : scheduler.sleep(PAUSE))
            .whenComplete(
                (triesAgain, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (triesAgain) {
                    attempt(change, deadline, result);
                  } else if (!result.isDone()) {
                    result.completeExceptionally(
                        new TimeoutException(
                            "The journal's placement group has not answered in time. Check that a"
                                + " majority of the storage nodes runs, and try again."));
                  }
                });
  }

  private Duration timeLeft(long deadline) {
    long nanos = Math.max(0, deadline - scheduler.monotonicNanos());
    return Duration.ofNanos(Math.min(nanos, LONGEST_ATTEMPT.toNanos()));
  }
}
