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
 * Retries and sessions, for every client: that of a member in this process, the {@link
 * RemoteClient}, and the simulator's. Thread-safe.
 *
 * <p>Its stages are completed by the library's threads, when the timeout is over at the latest.
 * Hand them over before the application sees them.
 */
public final class RetryingClient {
  /** The pause doubles with each refusal, this often: a refusal may cost an entry of the log. */
  private static final int MOST_DOUBLINGS = 3;

  private final ClientScheduler scheduler;
  private final RequestChannel channel;
  private final int maxPerSession;
  private final AtomicInteger paused = new AtomicInteger();
  private volatile boolean closed;

  /** A client whose sessions take only as many commands as the group keeps answers for. */
  public RetryingClient(ClientScheduler scheduler, RequestChannel channel) {
    this(scheduler, channel, SessionTable.MAX_ANSWERS);
  }

  /**
   * @param maxRequests how many commands of one session may be unanswered. A session always takes
   *     as many as the group keeps answers for
   */
  public RetryingClient(ClientScheduler scheduler, RequestChannel channel, int maxRequests) {
    this.maxPerSession = Math.max(maxRequests, SessionTable.MAX_ANSWERS);
    this.scheduler = scheduler;
    this.channel = channel;
  }

  /**
   * A new session, which its first command opens.
   *
   * @param epoch the only one in which it may be opened
   * @throws IllegalArgumentException if the time to live is not positive
   */
  public ClientSession session(Duration timeToLive, EpochBinding epoch) {
    return new ClientSession(this, scheduler, channel, timeToLive, epoch);
  }

  /**
   * Sends a command with a key until it ends. Another epoch may have lost the key, so the command
   * stays in the epoch of the first attempt that may have taken effect.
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
   * Retries a read, or a request that takes effect once however often it is sent.
   *
   * @param attempt sends it once, and is completed within the time that it is given
   */
  public <R> CompletionStage<R> retryIdempotent(
      ResultType<R> type, Duration timeout, Function<Duration, CompletionStage<R>> attempt) {
    return new Retry<>(type, RetryPolicy.IDEMPOTENT, timeout, attempt).start();
  }

  /** Retries a command that could act twice, as long as it has certainly not taken effect. */
  CompletionStage<Outcome> retryWhileNotDone(
      Duration timeout, Function<Duration, CompletionStage<Outcome>> attempt) {
    return new Retry<>(ResultType.COMMAND, RetryPolicy.WHILE_NOT_DONE, timeout, attempt).start();
  }

  /**
   * Makes the application's sessions refuse new commands. Pending requests go on. Sessions that are
   * still open are left to expire, because their owners may rely on the time to live.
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

  /** Counts a request that its session holds back as paused, until the stage is complete. */
  void pauseUntil(CompletionStage<?> end) {
    paused.incrementAndGet();
    var unused = end.whenComplete((any, failure) -> paused.decrementAndGet());
  }

  /** Whether a request waits for its next attempt. The channel does not know such requests. */
  boolean hasPausedRequests() {
    return paused.get() > 0;
  }

  /** The attempts of one command with a key, which follow each other. */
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
        return full.retryAfter().multipliedBy(1L << Math.min(overloads++, MOST_DOUBLINGS));
      }
      return channel.retryAfter();
    }

    @Override
    void attemptAfter(Duration pause) {
      if (!hasDeadlineTimer) { // the scheduler may shut down during a pause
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
