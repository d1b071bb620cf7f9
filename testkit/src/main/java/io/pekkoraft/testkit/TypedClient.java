package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Proposes commands to one {@link Cluster}, in the application's own types. Get it from {@code
 * Cluster.client}, and use it only on the test's thread.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the results
 */
@StableApi
public final class TypedClient<C, R> {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_LIMIT = Duration.ofSeconds(30);
  private static final long PAUSE_MILLIS = 100;
  private static final String NEEDS_COMMIT = "call needs a committed answer";

  private final Cluster cluster;
  private final Function<? super C, byte[]> toBytes;
  private final Function<Outcome.Committed, ? extends R> toResult;

  TypedClient(
      Cluster cluster,
      Function<? super C, byte[]> toBytes,
      Function<Outcome.Committed, ? extends R> toResult) {
    this.cluster = cluster;
    this.toBytes = toBytes;
    this.toResult = toResult;
  }

  /** A proposed command, with its outcome. */
  public static final class Request<R> {
    private final Operation operation;
    private final Function<Outcome.Committed, ? extends R> toResult;

    private Request(Operation operation, Function<Outcome.Committed, ? extends R> toResult) {
      this.operation = operation;
      this.toResult = toResult;
    }

    /**
     * Returns the outcome, or null while the command is pending. A command is pending for at most 5
     * s of virtual time.
     */
    public @Nullable Outcome outcome() {
      return operation.outcome();
    }

    public boolean isCommitted() {
      return operation.outcome() instanceof Outcome.Committed;
    }

    /**
     * Returns the result of the state machine.
     *
     * @throws IllegalStateException if the command is not committed; the message gives its outcome
     */
    public R result() {
      return toResult.apply(operation.committed());
    }

    @Override
    public String toString() {
      return operation.toString();
    }
  }

  /**
   * Proposes a command through a member, and returns at once. Let time {@link Cluster#elapse
   * elapse} to get the outcome, which arrives within 5 s of virtual time.
   */
  public Request<R> propose(String member, C command) {
    return new Request<>(cluster.propose(member, toBytes.apply(command), TIMEOUT), toResult);
  }

  /**
   * Proposes a command through a member, and lets virtual time pass until it is committed. An
   * attempt that certainly had no effect is retried.
   *
   * @return the result of the state machine
   * @throws AssertionError if the outcome is {@code Indeterminate}, or if the command is not
   *     committed within 30 s of virtual time
   */
  public R call(String member, C command) {
    long start = cluster.simulator().nowNanos();
    while (true) {
      Request<R> request = propose(member, command);
      cluster.await("an answer to " + request, RETRY_LIMIT, () -> request.outcome() != null);
      if (request.isCommitted()) {
        return request.result();
      }
      long passed = cluster.simulator().nowNanos() - start;
      if (!request.operation.certainlyFailed() || passed > RETRY_LIMIT.toNanos()) {
        throw notCommitted(member, request, passed);
      }
      cluster.elapse(PAUSE_MILLIS);
    }
  }

  private InvariantViolation notCommitted(String member, Request<R> request, long passedNanos) {
    String headline =
        String.format(
            Locale.ROOT,
            "%s; %s answered %s after %,d ms of virtual time; use propose where it may fail",
            NEEDS_COMMIT,
            member,
            request.outcome(),
            passedNanos / 1_000_000);
    return cluster
        .simulator()
        .invariants()
        .violation(cluster.member(member), NEEDS_COMMIT, headline, request.toString(), null);
  }
}
