package io.pekkoraft.product;

import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftLock;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * All processes compete for one lock with {@code withLock} and {@code tryAcquireWithin}. Each
 * outcome must report correctly whether the work ran, and whether the lock was held until the work
 * finished.
 */
final class WithLockWorkload implements Workload {
  private static final String KIND = "work under a lock";
  private static final int WORK_MILLIS = 150;

  private final Run run;
  private final SplittableRandom random;
  private final Holders holders;

  WithLockWorkload(Run run) {
    this.run = run;
    this.random = run.mix.stream(KIND);
    this.holders = new Holders(run, KIND, HeldAtShutdown.lock("guarded"), 1);
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.STRUCTURES, KIND);
    askLater(process);
  }

  private void askLater(AppProcess process) {
    process.after(random.nextInt(1, 500), () -> new Turn(process).ask());
  }

  private final class Turn {
    private final AppProcess process;
    private final Duration timeout = Duration.ofMillis(random.nextInt(1, 4_000));
    private final RaftLock lock;
    private boolean hasStarted;
    private boolean hasThrown;
    private boolean wasHeldAtTheEnd;
    private long grantedNanos;

    Turn(AppProcess process) {
      this.process = process;
      this.lock = process.structures().lock("guarded").withTimeout(timeout);
    }

    void ask() {
      if (random.nextInt(3) == 0) {
        Duration wait = Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(500));
        process.request(KIND, timeout.plus(wait), lock.tryAcquireWithin(wait), this::tried);
      } else {
        process.request(
            KIND,
            timeout.multipliedBy(2).plusMillis(WORK_MILLIS),
            lock.withLock(this::work).handle((outcome, failure) -> Optional.ofNullable(outcome)),
            this::ended);
      }
    }

    private void tried(TypedOutcome<Optional<RaftHolding>> outcome) {
      if (outcome.isAnswered() && outcome.answer().isPresent()) {
        RaftHolding holding = outcome.answer().orElseThrow();
        process.then(
            hold(holding),
            done -> process.request(KIND, timeout, holding.release(timeout), any -> {}));
      }
      askLater(process);
    }

    private CompletionStage<String> work(RaftHolding holding) {
      run.require(!hasStarted, Invariant.AT_MOST_ONCE, () -> "the work was started twice");
      hasStarted = true;
      hasThrown = true;
      run.maybeThrow();
      hasThrown = false;
      return hold(holding);
    }

    private CompletionStage<String> hold(RaftHolding holding) {
      CompletableFuture<String> done = new CompletableFuture<>();
      holders.granted(process, holding);
      grantedNanos = run.now();
      process.finishAfter(
          WORK_MILLIS,
          () -> {
            wasHeldAtTheEnd = holding.isHeld();
            holders.released(holding);
            done.complete("done");
          });
      return done;
    }

    private void ended(Optional<TypedOutcome<String>> outcome) {
      boolean isTrue =
          outcome
              .map(one -> one.mayBeDone() == hasStarted && one.isAnswered() == wasHeldAtTheEnd)
              .orElse(true);
      run.require(
          isTrue && outcome.isEmpty() == hasThrown,
          Invariant.TRUE_ANSWERS,
          () ->
              "withLock gave %s; started: %s, threw: %s, held at the end: %s"
                  .formatted(outcome, hasStarted, hasThrown, wasHeldAtTheEnd));
      if (wasHeldAtTheEnd) {
        // Report the time of the grant: the call also awaits the release, which may be much later.
        process.served(KIND, grantedNanos);
      }
      askLater(process);
    }
  }
}
