package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries requests according to a {@link RetryPolicy}, with a fixed pause. It is for code on top of
 * the public {@link io.pekkoraft.api.RaftClient}, which may refuse a request without retrying it.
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
   * Retries only while there is no leader or the group does not exist yet.
   *
   * @param sleep yields true after the given time, or false if the process is shutting down
   */
  public static Retries untilLed(
      LongSupplier clock, Function<Duration, CompletionStage<Boolean>> sleep) {
    return new Retries(
        RetryPolicy.UNTIL_LED, RetriedRequest.FIRST_ATTEMPT, PAUSE_FOR_LEADER, clock, sleep);
  }

  /**
   * Retries an idempotent change. It is retried even if the member has failed, because a failed
   * member may rejoin the group as a new member.
   *
   * @param firstAttempt the timeout of the first attempt. If the request's timeout is less than
   *     twice as long, the first attempt gets all of it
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
   * @param attempt sends the request once; its stage completes within the given timeout
   */
  public <R> CompletionStage<R> retry(
      ResultType<R> type, Duration timeout, Function<Duration, CompletionStage<R>> attempt) {
    return retry(type, timeout, failure -> Duration.ZERO, attempt);
  }

  /**
   * Retries a request, but starts another attempt only if enough time is left for it.
   *
   * @param neededAfter returns, for a given failure, the time that must be left for another attempt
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
