package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadOutcome;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets the same code handle failed commands and failed reads, although their results have different
 * types.
 *
 * @param <R> the type of the result
 */
public final class ResultType<R> {
  /** The result of a command. */
  public static final ResultType<Outcome> COMMAND =
      new ResultType<>(
          outcome -> outcome instanceof Outcome.Committed ? null : outcome,
          failure -> failure,
          Outcome.Indeterminate::new);

  /** The result of a read. */
  public static final ResultType<ReadOutcome> READ =
      new ResultType<>(
          outcome -> outcome instanceof ReadOutcome.Refused refused ? refused.why() : null,
          ReadOutcome.Refused::new,
          Outcome.NoLeader::new);

  private interface FailureOf<R> {
    @Nullable Outcome in(R result);
  }

  private final FailureOf<R> failureOf;
  private final Function<Outcome, R> failed;
  private final Function<String, Outcome> unanswered;

  private ResultType(
      FailureOf<R> failureOf, Function<Outcome, R> failed, Function<String, Outcome> unanswered) {
    this.failureOf = failureOf;
    this.failed = failed;
    this.unanswered = unanswered;
  }

  /** Returns why the request failed, or null if it succeeded. */
  @Nullable Outcome failureOf(R result) {
    return failureOf.in(result);
  }

  R failed(Outcome failure) {
    return failed.apply(failure);
  }

  /** Returns the result for a lost answer: indeterminate for a command, a refusal for a read. */
  R unanswered(String why) {
    return failed(unanswered.apply(why));
  }

  /** Replaces the reason of a failure, and leaves a success as it is. */
  public R mapFailure(R result, UnaryOperator<Outcome> change) {
    Outcome failure = failureOf(result);
    return failure == null ? result : failed(change.apply(failure));
  }
}
