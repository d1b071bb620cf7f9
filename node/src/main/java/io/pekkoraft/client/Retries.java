package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries requests by a {@link RetryPolicy}, with a fixed pause. For code that is built on the
 * public {@link io.pekkoraft.api.RaftClient}, which may refuse at once.
 */
public final class Retries {
  private static final Duration PAUSE_FOR_LEADER = Duration.ofMillis(50);

  private final RetryPolicy policy;
  private final Duration firstAttempt;
  private final Duration pause;
  private final LongSupplier clock;
  private final Function<Duration, CompletionStage<Boolean>> sleep;

  private Retries(
      RetryPolicy policy,
      Duration firstAttempt,
      Duration pause,
      LongSupplier clock,
      Function<Duration, CompletionStage<Boolean>> sleep) {
    this.policy = policy;
    this.firstAttempt = firstAttempt;
    this.pause = pause;
    this.clock = clock;
    this.sleep = sleep;
  }

  /**
   * Retries while there is no leader, or no group yet, and after no other failure.
   *
   * @param sleep completed with true after the given time, or with false if the process is ending
   */
  public static Retries untilLed(
      LongSupplier clock, Function<Duration, CompletionStage<Boolean>> sleep) {
    return new Retries(
        RetryPolicy.UNTIL_LED, RetriedRequest.FIRST_ATTEMPT, PAUSE_FOR_LEADER, clock, sleep);
  }

  /**
   * Retries a change that takes effect once however often it is made. That includes the failure of
   * a member, which may come back as a new one.
   *
   * @param firstAttempt how long the first attempt may take if there is time for another
   * @param sleep as for {@link #untilLed}
   */
  public static Retries idempotent(
      Duration firstAttempt,
      Duration pause,
      LongSupplier clock,
      Function<Duration, CompletionStage<Boolean>> sleep) {
    return new Retries(RetryPolicy.IDEMPOTENT, firstAttempt, pause, clock, sleep);
  }

  /**
   * Attempts a request until it succeeds, the policy gives up, or the timeout is over.
   *
   * @param attempt sends it once, and is completed within the time that it is given
   */
  public <R> CompletionStage<R> retry(
      ResultType<R> type, Duration timeout, Function<Duration, CompletionStage<R>> attempt) {
    return retry(type, timeout, failure -> Duration.ZERO, attempt);
  }

  /**
   * The same, for a request whose attempts are useless if they are too short.
   *
   * @param neededAfter the time that must be left for another attempt after this failure
   */
  public <R> CompletionStage<R> retry(
      ResultType<R> type,
      Duration timeout,
      Function<Outcome, Duration> neededAfter,
      Function<Duration, CompletionStage<R>> attempt) {
    boolean outlastsMember = policy == RetryPolicy.IDEMPOTENT;
    return new RetriedRequest<>(
        clock, policy, outlastsMember, type, timeout, firstAttempt, attempt) {
      @Override
      @Nullable Duration pauseAfter(Outcome failure) {
        return leftNanos() > pause.plus(neededAfter.apply(failure)).toNanos() ? pause : null;
      }

      @Override
      void attemptAfter(Duration delay) {
        failWith(sleep.apply(delay).thenAccept(this::wakeUp));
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
