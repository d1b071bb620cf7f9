package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Retries requests while there is no leader, or no group yet, and after no other failure. For code
 * that is built on the public {@link io.pekkoraft.api.RaftClient}, which may refuse at once.
 */
public final class LeaderWait {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final LongSupplier clock;
  private final Function<Duration, CompletionStage<Boolean>> sleep;

  /**
   * @param sleep completed with true after the given time, or with false if the process is ending
   */
  public LeaderWait(LongSupplier clock, Function<Duration, CompletionStage<Boolean>> sleep) {
    this.clock = clock;
    this.sleep = sleep;
  }

  /**
   * Attempts a request until a leader has answered it, or the timeout is over.
   *
   * @param attempt sends it once, and is completed within the time that it is given
   */
  public <R> CompletionStage<R> retry(
      ResultType<R> type, Duration timeout, Function<Duration, CompletionStage<R>> attempt) {
    return new RetriedRequest<>(clock, RetryPolicy.UNTIL_LED, false, type, timeout, attempt) {
      @Override
      Duration pauseAfter(Outcome failure) {
        return PAUSE;
      }

      @Override
      void attemptAfter(Duration pause) {
        failWith(sleep.apply(pause).thenAccept(this::wakeUp));
      }

      private void wakeUp(boolean hasSlept) {
        if (hasSlept) {
          attempt();
        } else {
          giveUp();
        }
      }
    }.start();
  }
}
