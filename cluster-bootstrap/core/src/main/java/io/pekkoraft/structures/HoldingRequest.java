package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/**
 * The caller's side of a request for a lock or a key. The request ends with its outcome, at its
 * deadline, or when the caller cancels or completes the stage. If a grant (a {@link RaftHolding})
 * arrives after that, it is released automatically, because nobody else could release it.
 */
final class HoldingRequest {
  static final Duration ASK_AGAIN_AFTER = Duration.ofMillis(250);

  private final RaftStructures structures;

  /** The internal result, which never runs the application's callbacks directly. */
  private final CompletableFuture<TypedOutcome<RaftHolding>> outcome = new CompletableFuture<>();

  /**
   * Completes when the callbacks of the caller's stage have returned. A shutdown waits for that,
   * because the caller may do all its work in a callback.
   */
  private final CompletableFuture<Done> callerHasReturned = new CompletableFuture<>();

  private volatile boolean isGranted;

  HoldingRequest(RaftStructures structures) {
    this.structures = structures;
  }

  /**
   * @param atDeadline supplies the outcome if the request times out
   * @return the caller's stage. It must not be copied, because cancelling the copy would not cancel
   *     the request
   */
  CompletionStage<TypedOutcome<RaftHolding>> begin(Duration timeout, Supplier<Outcome> atDeadline) {
    return begin(timeout, atDeadline, result -> result);
  }

  /** Like {@link #begin(Duration, Supplier)}, but converts the outcome for the caller. */
  <T> CompletionStage<T> begin(
      Duration timeout,
      Supplier<Outcome> atDeadline,
      Function<TypedOutcome<RaftHolding>, T> forCaller) {
    CompletableFuture<T> stage = new CompletableFuture<>();
    structures.complete(outcome, timeout, () -> new TypedOutcome.Unanswered<>(atDeadline.get()));
    var unused =
        outcome.thenAcceptAsync(
            result -> {
              if (!stage.complete(forCaller.apply(result)) && result.isAnswered()) {
                result.answer().abandon();
              }
              callerHasReturned.complete(Done.done());
            },
            structures.callbacks());
    var unusedToo = stage.whenComplete((any, failure) -> reject("the caller has stopped waiting"));
    structures.holdings().admit(this);
    return stage;
  }

  /**
   * Passes a holding to the caller, after confirming that its session is still alive, and that no
   * {@link EarlierHolders} remain.
   *
   * @param otherwise the outcome if the session cannot be confirmed
   */
  void grant(long index, RaftHolding holding, Outcome otherwise) {
    isGranted = true;
    holding.useUntil(callerHasReturned);
    structures.holdings().add(holding);
    var unused =
        holding
            .begin()
            .thenCompose(isHeld ->
                isHeld ? awaitEarlierHolders(holding) : CompletableFuture.completedFuture(false))
            .thenAccept(isHeld -> {
              if (!isHeld) {
                refuse(otherwise);
              }
              if (!outcome.complete(new TypedOutcome.Answered<>(index, holding))) {
                holding.abandon();
              }
            });
  }

  /** The stage yields false if the request ends or the holding is lost before the wait is over. */
  private CompletionStage<Boolean> awaitEarlierHolders(RaftHolding holding) {
    CompletableFuture<Boolean> mayHold = new CompletableFuture<>();
    whenOver(() -> mayHold.complete(false));
    askAboutEarlierHolders(holding, mayHold);
    return mayHold;
  }

  private void askAboutEarlierHolders(RaftHolding holding, CompletableFuture<Boolean> mayHold) {
    if (mayHold.isDone()) {
      return;
    }
    var unused =
        structures
            .objectionToGrant(holding.epoch())
            .thenAccept(objection -> {
              if (objection.isEmpty() || !holding.isHeld()) {
                mayHold.complete(holding.isHeld());
              } else {
                structures.schedule(
                    ASK_AGAIN_AFTER, () -> askAboutEarlierHolders(holding, mayHold));
              }
            });
  }

  /** Proposes the command that acquires the lock or key, unless the request has ended. */
  CompletionStage<RaftStructures.Proposal> propose(Command command, Duration timeout) {
    return structures.propose(command, timeout, this::isOver);
  }

  void refuse(Outcome why) {
    outcome.complete(new TypedOutcome.Unanswered<>(why));
  }

  void reject(String why) {
    refuse(new Outcome.Rejected(why));
  }

  boolean isOver() {
    return outcome.isDone();
  }

  /** Whether the request has ended, or has its grant and only waits to hand it over. */
  boolean isDecided() {
    return isGranted || isOver();
  }

  /** Runs a task when the request ends, with any outcome. */
  void whenOver(Runnable task) {
    var unused = outcome.thenRun(task);
  }

  /** Runs a task when the request has ended without a holding. */
  void whenRefused(Runnable task) {
    var unused =
        outcome.thenAccept(result -> {
          if (result instanceof TypedOutcome.Unanswered) {
            task.run();
          }
        });
  }
}
