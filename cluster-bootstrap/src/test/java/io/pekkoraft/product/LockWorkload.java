package io.pekkoraft.product;

import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftLock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** All processes compete for a lock or a semaphore. Some waits time out, and some are cancelled. */
final class LockWorkload implements Workload {
  private final Run run;
  private final String name;
  private final int permits;
  private final Holders holders;

  LockWorkload(Run run, int permits) {
    this.run = run;
    this.name = permits == 1 ? "the lock" : "the semaphore";
    this.permits = permits;
    this.holders = new Holders(run, name, permits);
  }

  @Override
  public void start(AppProcess process) {
    process.expect(name);
    acquireLater(process);
  }

  private void acquireLater(AppProcess process) {
    process.after(run.random.nextInt(1, 500), () -> acquire(process));
  }

  private void acquire(AppProcess process) {
    RaftLock lock =
        permits == 1
            ? process.structures().lock(name)
            : process.structures().semaphore(name, permits);
    Duration timeout = Duration.ofMillis(run.random.nextInt(1, 4_000));
    CompletableFuture<TypedOutcome<RaftHolding>> asked =
        (run.chance(0.1) ? lock.tryAcquire(timeout) : lock.acquire(timeout)).toCompletableFuture();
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

  /** A long hold ends early during a service check, in which everybody needs a turn. */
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
