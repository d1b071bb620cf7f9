package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.message.RequestTracer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds the defaults of the typed API to any {@link RaftClient}: each command goes through a
 * session, and each request waits for a leader until its timeout. The caller must not change an
 * array that it has passed. Thread-safe.
 */
public final class PatientClient {
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(1);

  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  private final RaftClient client;
  private final ClientScheduler scheduler;
  private final SessionPool<RaftSession> sessions;
  private final Retries untilLed;

  private final int maxRequests;
  private final AtomicInteger outstanding = new AtomicInteger();
  private volatile boolean closed;

  /**
   * @param maxRequests the limit on pending requests, including those that wait for a leader
   */
  public PatientClient(RaftClient client, ClientScheduler scheduler, int maxRequests) {
    this.client = client;
    this.scheduler = scheduler;
    this.maxRequests = maxRequests;
    this.sessions =
        new SessionPool<>(
            () -> client.session(TIME_TO_LIVE),
            session -> false,
            TIME_TO_LIVE,
            true,
            scheduler,
            RequestTracer.NONE);
    this.untilLed = Retries.untilLed(scheduler::monotonicNanos, scheduler::sleep);
  }

  public RaftClient underlying() {
    return client;
  }

  /**
   * Counts a further pending request, which the caller must {@link #release}.
   *
   * @return why the request is refused, or null if it is counted
   */
  public @Nullable Outcome admit() {
    if (closed) {
      return Refusals.HANDLE_CLOSED;
    }
    if (outstanding.get() >= maxRequests) {
      return new Outcome.Overloaded(RETRY_AFTER);
    }
    outstanding.incrementAndGet();
    return null;
  }

  public void release() {
    outstanding.decrementAndGet();
  }

  /** Proposes a command, or several that share an entry, which {@link #admit} has counted. */
  public CompletionStage<Outcome> proposeAdmitted(byte[] command, Duration timeout) {
    return admitted(
        ResultType.COMMAND,
        timeout,
        left ->
            sessions.propose(left, (session, rest) -> session.propose(command, rest, () -> {})));
  }

  /**
   * Returns a function that takes a command and a timeout, and proposes the command with the given
   * idempotency key.
   *
   * @throws IllegalArgumentException if {@link RaftClient#proposeOnce} would reject the arguments,
   *     even if the group has not formed yet
   */
  public BiFunction<byte[], Duration, CompletionStage<Outcome>> withKey(
      String key, Duration remembered) {
    Duration bounded = RequestQueue.bounded(remembered);
    var unused = SessionRequest.Keyed.of(key, bounded, new byte[0]);
    return (command, timeout) ->
        request(
            ResultType.COMMAND,
            timeout,
            left ->
                client
                    .proposeOnce(key, bounded, command, left)
                    .thenApply(PatientClient::rejectedAsUnknown));
  }

  /**
   * Turns a rejection into an unknown outcome. The group rejects a known key if the command's bytes
   * differ, but it may still be the same command, serialized by another process.
   */
  private static Outcome rejectedAsUnknown(Outcome ofKey) {
    return ofKey instanceof Outcome.Rejected rejected
        ? new Outcome.Indeterminate(
            "an earlier call with this key may have applied the command, and this call was"
                + " rejected: "
                + rejected.reason())
        : ofKey;
  }

  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return request(ResultType.READ, timeout, left -> client.readShared(query, consistency, left));
  }

  /**
   * Repeats a linearizable read until its answer passes the test. If the timeout expires first, the
   * result is the last answer.
   */
  public CompletionStage<ReadOutcome> readUntil(
      byte[] query, Predicate<byte[]> isWanted, Duration timeout) {
    return request(
        ResultType.READ,
        timeout,
        left -> {
          CompletableFuture<ReadOutcome> last = new CompletableFuture<>();
          poll(query, isWanted, scheduler.monotonicNanos() + left.toNanos(), last);
          return last;
        });
  }

  private void poll(
      byte[] query,
      Predicate<byte[]> isWanted,
      long endNanos,
      CompletableFuture<ReadOutcome> last) {
    Consumer<ReadOutcome> next =
        outcome -> {
          if (outcome instanceof ReadOutcome.Answered answered
              && !isWanted.test(answered.answer())
              && endNanos - scheduler.monotonicNanos() > 2 * RETRY_AFTER.toNanos()) {
            var unused =
                scheduler
                    .sleep(RETRY_AFTER)
                    .thenAccept(hasSlept -> {
                      if (hasSlept && !closed) {
                        poll(query, isWanted, endNanos, last);
                      } else {
                        last.complete(outcome);
                      }
                    });
          } else {
            last.complete(outcome);
          }
        };
    Duration left = Duration.ofNanos(endNanos - scheduler.monotonicNanos());
    var unused = client.read(query, ReadConsistency.linearizable(), left).thenAccept(next);
  }

  private <R> CompletionStage<R> request(
      ResultType<R> type, Duration timeout, Function<Duration, CompletionStage<R>> attempt) {
    Outcome refusal = admit();
    return refusal == null
        ? admitted(type, timeout, attempt).whenComplete((result, failure) -> release())
        : CompletableFuture.completedFuture(type.failed(refusal));
  }

  private <R> CompletionStage<R> admitted(
      ResultType<R> type, Duration timeout, Function<Duration, CompletionStage<R>> attempt) {
    Duration bounded = RequestQueue.bounded(timeout);
    long endNanos = scheduler.monotonicNanos() + bounded.toNanos();
    return attempt
        .apply(bounded)
        .thenCompose(result -> awaitLeader(type, result, endNanos, attempt));
  }

  /**
   * Retries a request if its first attempt found no leader. The first attempt bypasses {@link
   * Retries} to save overhead, because it usually succeeds.
   */
  private <R> CompletionStage<R> awaitLeader(
      ResultType<R> type, R first, long endNanos, Function<Duration, CompletionStage<R>> attempt) {
    Outcome refusal = type.failureOf(first);
    if (!(refusal instanceof Outcome.NoLeader || refusal instanceof Outcome.NotLeader)) {
      return CompletableFuture.completedFuture(first);
    }
    Function<Duration, CompletionStage<R>> unlessEnded =
        left ->
            attempt.apply(left).thenApply(result -> type.mapFailure(result, PatientClient::ended));
    return untilLed
        .retry(type, Duration.ofNanos(endNanos - scheduler.monotonicNanos()), unlessEnded)
        .thenApply(result ->
            type.mapFailure(result, last -> last instanceof Outcome.TimedOut ? refusal : last));
  }

  /**
   * Turns {@code NoLeader} into {@code MemberFailed} if the member has stopped or the client is
   * closed, so that the request is not retried.
   */
  private static Outcome ended(Outcome failure) {
    return failure instanceof Outcome.NoLeader none
            && (none.cause() == Cause.MEMBER_STOPPED || none.cause() == Cause.CLOSED)
        ? new Outcome.MemberFailed(none.reason())
        : failure;
  }

  /** Lets {@link #admit} refuse all further requests. */
  public void refuseRequests() {
    closed = true;
  }

  /** Refuses further requests. It closes the sessions, and the client if that can be closed. */
  public void close() {
    closed = true;
    sessions.close();
    if (client instanceof AutoCloseable remote) {
      try {
        remote.close();
      } catch (Exception e) {
        throw new IllegalStateException("the client could not be closed", e);
      }
    }
  }
}
