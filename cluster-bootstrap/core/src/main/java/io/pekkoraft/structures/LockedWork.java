package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.callback.UserCode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call of {@link RaftLock#withLock}: acquires the lock, runs the work, and releases the
 * lock. If the lock is lost meanwhile, the outcome is {@code Indeterminate}, because the work may
 * have overlapped with another holder. The work is not interrupted, since only a fencing token can
 * stop a write that is already in flight.
 */
final class LockedWork<T> {
  private final RaftStructures structures;
  private final RaftLock lock;
  private final Duration timeout;
  private final long deadlineNanos;
  private final Function<? super RaftHolding, ? extends CompletionStage<T>> work;
  private final CompletableFuture<TypedOutcome<T>> result = new CompletableFuture<>();
  private final CompletableFuture<Done> workEnded = new CompletableFuture<>();

  LockedWork(
      RaftStructures structures,
      RaftLock lock,
      Duration timeout,
      Function<? super RaftHolding, ? extends CompletionStage<T>> work) {
    this.structures = structures;
    this.lock = lock;
    this.timeout = timeout;
    this.deadlineNanos = structures.deadlineNanos(timeout);
    this.work = Objects.requireNonNull(work, "work");
  }

  CompletionStage<TypedOutcome<T>> begin() {
    CompletableFuture<TypedOutcome<RaftHolding>> asked =
        lock.acquire(timeout).toCompletableFuture();
    var unused = asked.thenAcceptAsync(this::acquired, structures.callbacks());
    var unusedToo = result.whenComplete((any, failure) -> asked.cancel(false));
    return result;
  }

  private void acquired(TypedOutcome<RaftHolding> outcome) {
    if (outcome instanceof TypedOutcome.Unanswered<RaftHolding> refused) {
      result.complete(new TypedOutcome.Unanswered<>(notStarted(refused.why())));
      return;
    }
    var granted = (TypedOutcome.Answered<RaftHolding>) outcome;
    granted.answer().workUntil(workEnded);
    if (result.isDone() || !granted.answer().isHeld()) {
      granted.answer().abandon();
      workEnded.complete(Done.done());
      result.complete(
          new TypedOutcome.Unanswered<>(
              new Outcome.Rejected("the lock was lost before the work could start")));
      return;
    }
    UserCode.runInStage(() -> start(granted), thrown -> ended(granted, null, thrown));
  }

  /**
   * If the outcome of acquiring the lock is indeterminate, replaces it with a definite failure. The
   * lock may have been granted, but the work has certainly not run.
   */
  private Outcome notStarted(Outcome why) {
    if (!(why instanceof Outcome.Indeterminate unknown)) {
      return why;
    }
    return structures.until(deadlineNanos).isZero()
        ? new Outcome.TimedOut(timeout)
        : new Outcome.Rejected("the lock was not acquired: " + unknown.reason());
  }

  private void start(TypedOutcome.Answered<RaftHolding> granted) {
    CompletionStage<T> running =
        Objects.requireNonNull(
            work.apply(granted.answer()), "the work of withLock returned null instead of a stage");
    var unused = running.whenComplete((value, failure) -> ended(granted, value, failure));
  }

  @SuppressWarnings("NullAway") // the value of a CompletionStage<Void> is null, and is passed on
  private void ended(
      TypedOutcome.Answered<RaftHolding> granted, @Nullable T value, @Nullable Throwable failure) {
    // A lost holding is never regained, so if it is held now, it was held throughout.
    TypedOutcome<T> outcome =
        granted.answer().isHeld()
            ? new TypedOutcome.Answered<>(granted.index(), value)
            : new TypedOutcome.Unanswered<>(
                new Outcome.Indeterminate(
                    "the work has run, but the lock '%s' was lost or released before it ended"
                        .formatted(lock.name())));
    Runnable tell =
        failure == null
            ? () -> result.complete(outcome)
            : () -> result.completeExceptionally(failure);
    // Limit the wait for the release. The release continues in the background, so a longer wait
    // would only delay the result.
    Duration wait = Collections.min(List.of(timeout, structures.timeToLive()));
    var unused = granted.answer().release(wait).thenRunAsync(tell, structures.callbacks());
    workEnded.complete(Done.done());
  }
}
