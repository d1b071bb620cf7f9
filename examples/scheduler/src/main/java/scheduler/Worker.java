package scheduler;

import io.pekkoraft.replicated.ReplicatedRef;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;

/** Does one job after the other. While there is none, it waits for a change of the state. */
record Worker(
    ActorSystem<?> system,
    ReplicatedRef<Jobs.State> jobs,
    Function<Jobs.Claim, CompletionStage<?>> work) {
  private static final Duration RENEWAL = Jobs.CLAIM.dividedBy(3);

  void run() {
    jobs.await(new Jobs.CountOpen(), open -> open > 0, Duration.ofDays(1))
        .thenCompose(open -> jobs.ask(new Jobs.Take()))
        .thenCompose(claim -> claim.map(this::perform).orElseGet(Worker::nothing))
        // A claim that this worker has lost on the way expires, so it can just begin again.
        .exceptionallyCompose(failure -> Patterns.after(RENEWAL, system, Worker::nothing))
        .thenRun(this::run);
  }

  private CompletionStage<Boolean> perform(Jobs.Claim claim) {
    CompletionStage<?> done = work.apply(claim);
    Runnable renew = () -> jobs.ask(new Jobs.Renew(claim));
    Cancellable renewals =
        system.scheduler().scheduleAtFixedRate(RENEWAL, RENEWAL, renew, system.executionContext());
    return done.whenComplete((result, failure) -> renewals.cancel())
        .thenCompose(result -> jobs.ask(new Jobs.Finish(claim)));
  }

  private static CompletionStage<Boolean> nothing() {
    return CompletableFuture.completedFuture(false);
  }
}
