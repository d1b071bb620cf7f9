package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.Query;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftLock;
import io.pekkoraft.structures.RaftStructures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * All processes compete for a lock, a semaphore or one ephemeral key. Some waits time out, and some
 * are cancelled.
 */
final class LockWorkload implements Workload {
  private final Run run;
  private final String name;
  private final Acquire acquire;
  private final Holders holders;

  private interface Acquire {
    CompletionStage<TypedOutcome<RaftHolding>> in(RaftStructures structures, Duration timeout);
  }

  private LockWorkload(Run run, String name, Query where, int permits, Acquire acquire) {
    this.run = run;
    this.name = name;
    this.acquire = acquire;
    this.holders = new Holders(run, name, where, permits);
  }

  @SuppressWarnings("deprecation") // WithLockWorkload has the newer calls
  static Workload lock(Run run) {
    return new LockWorkload(
        run,
        "the lock",
        HeldAtShutdown.lock("lock"),
        1,
        (structures, timeout) -> {
          RaftLock lock = structures.lock("lock");
          return run.chance(0.1) ? tryAcquire(lock.withTimeout(timeout)) : lock.acquire(timeout);
        });
  }

  /** Passes a cancellation on to the request, which a derived stage does not do by itself. */
  private static CompletionStage<TypedOutcome<RaftHolding>> tryAcquire(RaftLock lock) {
    var tried = lock.tryAcquire().toCompletableFuture();
    var result = tried.thenApply(LockWorkload::rejectedIfBusy);
    var unused = result.whenComplete((outcome, cancelled) -> tried.cancel(false));
    return result;
  }

  private static TypedOutcome<RaftHolding> rejectedIfBusy(
      TypedOutcome<Optional<RaftHolding>> tried) {
    return tried instanceof TypedOutcome.Answered<Optional<RaftHolding>> done
            && done.answer().isEmpty()
        ? new TypedOutcome.Unanswered<>(new Outcome.Rejected("others have it"))
        : tried.map(Optional::orElseThrow);
  }

  static Workload semaphore(Run run) {
    return new LockWorkload(
        run,
        "the semaphore",
        HeldAtShutdown.lock("semaphore"),
        2,
        (structures, timeout) -> structures.semaphore("semaphore", 2).acquire(timeout));
  }

  static Workload contestedKey(Run run) {
    return new LockWorkload(
        run,
        "the contested key",
        HeldAtShutdown.key("contested", "key"),
        1,
        (structures, timeout) ->
            structures.map("contested", Codec.text()).register("key", "mine", timeout));
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.STRUCTURES, name);
    acquireLater(process);
  }

  private void acquireLater(AppProcess process) {
    process.after(run.random.nextInt(1, 500), () -> acquire(process));
  }

  private void acquire(AppProcess process) {

    Duration timeout = Duration.ofMillis(run.random.nextInt(1, 4_000));
    CompletableFuture<TypedOutcome<RaftHolding>> asked =
        acquire.in(process.structures(), timeout).toCompletableFuture();
    if (run.chance(0.15)) {
      process.after(run.random.nextInt(200), () -> cancel(asked));
    }
    process.request(
        name,
        timeout,
        asked.handle((outcome, cancelled) -> Optional.ofNullable(outcome)),
        outcome -> {
          if (outcome.orElse(null) instanceof TypedOutcome.Answered<RaftHolding> granted) {
            holders.granted(process, granted.answer());
            process.served(name, run.now());
            hold(process, granted.answer(), run.chance(0.15) ? 60 : 1);
          } else {
            acquireLater(process);
          }
        });
  }

  private void cancel(CompletableFuture<?> asked) {
    if (asked.cancel(false)) {
      run.story.reached(Situation.WAIT_CANCELLED);
    }
  }

  /**
   * Keeps the lock for the given time, and then releases it. During a {@link Service} check the
   * lock is released early, because every process must get it then.
   */
  private void hold(AppProcess process, RaftHolding holding, int tenthsOfSeconds) {
    process.after(
        100,
        () -> {
          if (tenthsOfSeconds > 1 && run.service.checkBegan() < 0) {
            hold(process, holding, tenthsOfSeconds - 1);
            return;
          }
          holders.released(holding);
          Duration timeout = Duration.ofMillis(run.random.nextInt(1, 1_000));
          process.request(
              "a release", timeout, holding.release(timeout), outcome -> acquireLater(process));
        });
  }
}
