package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A request that is attempted until it succeeds, its timeout is over, or another attempt cannot
 * help. Its result says "certainly not done" only if that is true of all attempts. A {@link
 * RetryPolicy} decides which failures are retried, and a subclass waits between the attempts.
 *
 * <p>Its stages complete within their timeout, on the library's threads. Pass them through {@link
 * ClientScheduler#handOver} before returning them to the application.
 *
 * @param <R> the type of the result
 */
public abstract class RetriedRequest<R> {
  /** The timeout of the first attempt. It doubles whenever an attempt times out. */
  static final Duration FIRST_ATTEMPT = Duration.ofSeconds(2);

  final CompletableFuture<R> answer = new CompletableFuture<>();

  private final LongSupplier clock;
  private final RetryPolicy policy;
  private final boolean hasOtherMembers;
  private final ResultType<R> type;
  private final Function<Duration, CompletionStage<R>> attempt;
  private final Duration timeout;
  private final long deadlineNanos;

  /**
   * The reason why an earlier attempt's outcome is unknown, or null if no earlier attempt can have
   * taken effect.
   */
  private volatile @Nullable String doubt;

  /** How the latest attempt failed; null while it is under way. */
  private volatile @Nullable Outcome latest;

  private long attemptNanos;
  private long attemptEndNanos;

  /**
   * @param attempt sends the request once; its stage completes within the given timeout
   */
  RetriedRequest(
      LongSupplier clock,
      RetryPolicy policy,
      boolean hasOtherMembers,
      ResultType<R> type,
      Duration timeout,
      Duration firstAttempt,
      Function<Duration, CompletionStage<R>> attempt) {
    this.clock = clock;
    this.policy = policy;
    this.hasOtherMembers = hasOtherMembers;
    this.type = type;
    this.timeout = timeout;
    this.attempt = attempt;
    this.attemptNanos = firstAttempt.toNanos();
    this.deadlineNanos = clock.getAsLong() + RequestQueue.bounded(timeout).toNanos();
  }

  /**
   * Retries a read or an idempotent command.
   *
   * @param attempt sends the request once; its stage completes within the given timeout
   */
  public static <R> CompletionStage<R> idempotent(
      ClientScheduler scheduler,
      RequestChannel channel,
      ResultType<R> type,
      Duration timeout,
      Function<Duration, CompletionStage<R>> attempt) {
    return new OverChannel<>(scheduler, channel, type, RetryPolicy.IDEMPOTENT, timeout, attempt)
        .start();
  }

  /** Retries a non-idempotent command as long as it has certainly not taken effect. */
  static CompletionStage<Outcome> whileNotDone(
      ClientScheduler scheduler,
      RequestChannel channel,
      Duration timeout,
      Function<Duration, CompletionStage<Outcome>> attempt) {
    return new OverChannel<>(
            scheduler, channel, ResultType.COMMAND, RetryPolicy.WHILE_NOT_DONE, timeout, attempt)
        .start();
  }

  /** Returns the delay before the next attempt, or null to stop retrying. */
  abstract @Nullable Duration pauseAfter(Outcome failure);

  /** Calls {@link #attempt} after the pause, or {@link #giveUp} if that is impossible. */
  abstract void attemptAfter(Duration pause);

  /** Makes the first attempt, and returns the future of the final result. */
  final CompletableFuture<R> start() {
    attempt();
    return answer;
  }

  final void attempt() {
    if (answer.isDone()) {
      return;
    }
    // Clear the latest failure before reading the clock. A subclass may have a timer that reports
    // the latest failure to the caller at the deadline, and no attempt may take effect after that
    // report. If the timer has already read the failure, the deadline has passed, so this attempt
    // finds no time left and sends nothing.
    latest = null;
    long nowNanos = clock.getAsLong();
    long leftNanos = Math.max(0, deadlineNanos - nowNanos);
    boolean isLast = policy != RetryPolicy.IDEMPOTENT || leftNanos < 2 * attemptNanos;
    Duration left = Duration.ofNanos(isLast ? leftNanos : attemptNanos);
    attemptEndNanos = nowNanos + attemptNanos;
    failWith(attempt.apply(left).thenAccept(this::answered));
  }

  /** Completes the request exceptionally if the given step fails. */
  final void failWith(CompletionStage<Void> step) {
    var unused =
        step.exceptionally(exception -> {
          answer.completeExceptionally(exception);
          return null;
        });
  }

  final long leftNanos() {
    return deadlineNanos - clock.getAsLong();
  }

  private void answered(R result) {
    Outcome failure = type.failureOf(result);
    if (failure == null) {
      answer.complete(result);
      return;
    }
    if (clock.getAsLong() - attemptEndNanos >= 0) {
      attemptNanos *= 2;
    }
    latest = failure instanceof Outcome.TimedOut ? new Outcome.TimedOut(timeout) : failure;
    if (failure instanceof Outcome.Indeterminate unknown && doubt == null) {
      doubt = unknown.reason();
    }
    Duration pause = policy.retries(failure.cause(), hasOtherMembers) ? pauseAfter(failure) : null;
    if (pause == null || leftNanos() <= pause.toNanos()) {
      giveUp();
    } else {
      attemptAfter(pause);
    }
  }

  final void giveUp() {
    answer.complete(failureOfAll());
  }

  /** Returns the overall result, assuming that no further attempt is made. */
  final R failureOfAll() {
    Outcome last = latest;
    if (last == null) {
      long millis = RequestQueue.bounded(timeout).toMillis();
      return type.failed(new Outcome.Indeterminate("no answer within " + millis + " ms"));
    }
    String unknown = doubt;
    if (unknown == null || last instanceof Outcome.Indeterminate) {
      return type.failed(last);
    }
    String why = last instanceof Outcome.Rejected rejected ? rejected.reason() : last.toString();
    return type.failed(new Outcome.Indeterminate(unknown + "; asked again: " + why));
  }

  /** Pauses between the attempts, and backs off while the group is overloaded. */
  private static final class OverChannel<R> extends RetriedRequest<R> {
    /**
     * How many times the pause after an {@code Overloaded} outcome may double. The client backs off
     * because each refusal may cost a log entry.
     */
    private static final int MAX_DOUBLINGS = 3;

    private final ClientScheduler scheduler;
    private final RequestChannel channel;
    private boolean hasDeadlineTimer;
    private int overloads;

    OverChannel(
        ClientScheduler scheduler,
        RequestChannel channel,
        ResultType<R> type,
        RetryPolicy policy,
        Duration timeout,
        Function<Duration, CompletionStage<R>> attempt) {
      super(
          scheduler::monotonicNanos,
          policy,
          channel.isRemote(),
          type,
          timeout,
          FIRST_ATTEMPT,
          channel.tracer().carried(attempt));
      this.scheduler = scheduler;
      this.channel = channel;
    }

    @Override
    @Nullable Duration pauseAfter(Outcome failure) {
      if (channel.isClosed()) {
        return null;
      }
      if (failure instanceof Outcome.Overloaded full) {
        return full.retryAfter().multipliedBy(1L << Math.min(overloads++, MAX_DOUBLINGS));
      }
      return channel.retryAfter();
    }

    @Override
    void attemptAfter(Duration pause) {
      if (!hasDeadlineTimer) { // ends the request even if the scheduler shuts down in a pause
        hasDeadlineTimer = true;
        scheduler.completeAfter(answer, Duration.ofNanos(leftNanos()), this::failureOfAll);
      }
      channel.countPaused(1);
      if (!scheduler.schedule(pause, this::resume)) {
        channel.countPaused(-1);
        giveUp();
      }
    }

    private void resume() {
      channel.countPaused(-1);
      attempt();
    }
  }
}
