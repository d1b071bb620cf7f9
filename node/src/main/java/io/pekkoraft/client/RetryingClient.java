package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.machine.SessionTable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements retries and sessions for local members, the {@link RemoteClient} and the simulator.
 * Thread-safe.
 *
 * <p>Its stages complete within their timeout, on the library's threads. Pass them through {@link
 * ClientScheduler#handOver} before returning them to the application.
 */
public final class RetryingClient {
  /**
   * How many times the pause after an {@code Overloaded} outcome may double. The client backs off
   * because each refusal may cost a log entry.
   */
  private static final int MAX_DOUBLINGS = 3;

  private final ClientScheduler scheduler;
  private final RequestChannel channel;
  private final int maxPerSession;
  private final AtomicInteger paused = new AtomicInteger();
  private volatile boolean closed;

  /** Creates a client that allows {@link SessionTable#MAX_ANSWERS} pending commands per session. */
  public RetryingClient(ClientScheduler scheduler, RequestChannel channel) {
    this(scheduler, channel, SessionTable.MAX_ANSWERS);
  }

  /**
   * @param maxRequests the limit on pending commands per session. A value below {@link
   *     SessionTable#MAX_ANSWERS} is raised to that minimum
   */
  public RetryingClient(ClientScheduler scheduler, RequestChannel channel, int maxRequests) {
    this.maxPerSession = Math.max(maxRequests, SessionTable.MAX_ANSWERS);
    this.scheduler = scheduler;
    this.channel = channel;
  }

  /**
   * Returns a new session, which is opened by its first command.
   *
   * @param epoch the only epoch in which the session may be opened
   * @throws IllegalArgumentException if the time to live is not positive
   */
  public ClientSession session(Duration timeToLive, EpochBinding epoch) {
    return new ClientSession(this, scheduler, channel, timeToLive, epoch);
  }

  /**
   * Sends and retries a command with an idempotency key. Once an attempt may have taken effect, all
   * retries are bound to that attempt's epoch. In another epoch the group may have forgotten the
   * key, and would apply the command again.
   */
  public CompletionStage<Outcome> submitOnce(
      SessionRequest request, Duration timeout, EpochBinding epoch) {
    Function<Duration, CompletionStage<Outcome>> attempt =
        epoch == EpochBinding.NONE && channel.isRemote()
            ? new KeyedAttempts(request)
            : left -> channel.submitOnce(request, left, epoch::admits);
    return retryIdempotent(ResultType.COMMAND, timeout, attempt);
  }

  /**
   * Retries a read or an idempotent command.
   *
   * @param attempt sends the request once; its stage completes within the given timeout
   */
  public <R> CompletionStage<R> retryIdempotent(
      ResultType<R> type, Duration timeout, Function<Duration, CompletionStage<R>> attempt) {
    return new Retry<>(type, RetryPolicy.IDEMPOTENT, timeout, attempt).start();
  }

  /** Retries a non-idempotent command as long as it has certainly not taken effect. */
  CompletionStage<Outcome> retryWhileNotDone(
      Duration timeout, Function<Duration, CompletionStage<Outcome>> attempt) {
    return new Retry<>(ResultType.COMMAND, RetryPolicy.WHILE_NOT_DONE, timeout, attempt).start();
  }

  /**
   * Makes the application's sessions refuse new commands. Pending requests go on. Sessions that are
   * still open are left to expire, because their owners may rely on them to last for the whole time
   * to live.
   */
  void close() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }

  int maxPerSession() {
    return maxPerSession;
  }

  /**
   * Makes {@link #hasPausedRequests} return true until the stage completes. A session calls this
   * for a request that it cannot send yet.
   */
  void pauseUntil(CompletionStage<?> end) {
    paused.incrementAndGet();
    var unused = end.whenComplete((any, failure) -> paused.decrementAndGet());
  }

  /**
   * Whether any request is waiting for its next attempt. The channel does not know about such
   * requests.
   */
  boolean hasPausedRequests() {
    return paused.get() > 0;
  }

  /** The successive attempts of one command with an idempotency key. */
  private final class KeyedAttempts
      implements Function<Duration, CompletionStage<Outcome>>, LongPredicate {
    private final SessionRequest request;
    private volatile @Nullable CompletableFuture<Outcome> previous;
    private volatile long sentIn;
    private volatile boolean isBound;

    KeyedAttempts(SessionRequest request) {
      this.request = request;
    }

    @Override
    public CompletionStage<Outcome> apply(Duration left) {
      CompletableFuture<Outcome> before = previous;
      if (before != null && before.join().mayBeDone()) {
        isBound = true;
      }
      CompletableFuture<Outcome> next =
          channel.submitOnce(request, left, this).toCompletableFuture();
      previous = next;
      return next;
    }

    @Override
    public boolean test(long present) {
      if (!isBound || sentIn == 0) {
        sentIn = present;
      }
      return sentIn == present;
    }
  }

  /** Pauses between the attempts, and backs off while the group is overloaded. */
  private final class Retry<R> extends RetriedRequest<R> {

    private boolean hasDeadlineTimer;
    private int overloads;

    Retry(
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
      paused.incrementAndGet();
      if (!scheduler.schedule(pause, this::resume)) {
        paused.decrementAndGet();
        giveUp();
      }
    }

    private void resume() {
      paused.decrementAndGet();
      attempt();
    }
  }
}
