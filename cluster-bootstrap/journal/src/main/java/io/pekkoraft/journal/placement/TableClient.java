package io.pekkoraft.journal.placement;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.ResultType;
import io.pekkoraft.client.Retries;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/** Reads and changes the {@link PlacementTable}, through a member or a remote client. */
public record TableClient(RaftClient group, ClientScheduler scheduler) {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(2);

  private static final Outcome NOT_REPLACED =
      new Outcome.Indeterminate("the change was not confirmed, or another one came first");

  /** Makes one attempt to read the present table. */
  CompletionStage<Optional<PlacementTable>> read(Duration timeout) {
    return group
        .read(new byte[0], ReadConsistency.linearizable(), timeout)
        .thenApply(outcome ->
            outcome instanceof ReadOutcome.Answered answered
                ? Optional.of(TableFormat.decode(answered.answer()))
                : Optional.empty());
  }

  /**
   * Makes one attempt to replace the table, and completes with true only if the attempt is known to
   * have succeeded.
   */
  CompletionStage<Boolean> replace(PlacementTable expected, PlacementTable next, Duration timeout) {
    if (next.equals(expected)) {
      return CompletableFuture.completedFuture(true);
    }
    return group
        .propose(PlacementMachine.replace(expected, next), timeout)
        .thenApply(outcome ->
            outcome instanceof Outcome.Committed committed && committed.result()[0] == 1);
  }

  /**
   * Applies an idempotent change to the present table, and tries again until the timeout.
   *
   * @return a stage with the new table. It fails with the exception that {@code change} throws, or
   *     with a {@link TimeoutException}
   */
  public CompletionStage<PlacementTable> update(
      UnaryOperator<PlacementTable> change, Duration timeout) {
    return scheduler.handOver(
        Retries.idempotent(FIRST_ATTEMPT, PAUSE, scheduler::monotonicNanos, scheduler::sleep)
            .retry(ResultType.COMMAND, timeout, left -> attempt(change, left))
            .thenCompose(TableClient::tableOf));
  }

  /** Makes one attempt. A successful outcome contains the encoded new table. */
  private CompletionStage<Outcome> attempt(UnaryOperator<PlacementTable> change, Duration timeout) {
    long endNanos = scheduler.monotonicNanos() + timeout.toNanos();
    return group
        .read(new byte[0], ReadConsistency.linearizable(), timeout)
        .thenCompose(read -> {
          if (!(read instanceof ReadOutcome.Answered answered)) {
            return CompletableFuture.completedFuture(((ReadOutcome.Refused) read).why());
          }
          PlacementTable present = TableFormat.decode(answered.answer());
          PlacementTable next = change.apply(present);
          Outcome done = new Outcome.Committed(answered.index(), TableFormat.encode(next));
          Duration left = Duration.ofNanos(Math.max(0, endNanos - scheduler.monotonicNanos()));
          return replace(present, next, left).thenApply(isDone -> isDone ? done : NOT_REPLACED);
        });
  }

  private static CompletionStage<PlacementTable> tableOf(Outcome outcome) {
    return outcome instanceof Outcome.Committed done
        ? CompletableFuture.completedFuture(TableFormat.decode(done.result()))
        : CompletableFuture.failedFuture(
            new TimeoutException(
                "The journal's placement group has not answered in time. Check that a majority of"
                    + " the storage nodes runs, and try again. The last attempt: "
                    + Refusals.describe(outcome)));
  }
}
