package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a {@link RemoteClient} takes a request, and explains why one has timed out. The
 * client's views and sessions share it. Thread-safe.
 */
final class RemoteLimits {
  private final int maxRequests;
  private final RequestCredits.Account credits;
  private final Duration retryAfter;
  private final AtomicInteger waiting = new AtomicInteger();
  private volatile @Nullable String whyNoLeader = "no member has answered yet";
  private volatile boolean closed;

  RemoteLimits(int maxRequests, RequestCredits.Account credits, Duration retryAfter) {
    this.maxRequests = maxRequests;
    this.credits = credits;
    this.retryAfter = retryAfter;
  }

  int maxRequests() {
    return maxRequests;
  }

  /**
   * Limits the unanswered requests of this client, and of all remote clients of the process. The
   * queue cannot enforce these limits, because it does not hold requests that wait for a retry.
   * Commands of a session that the application opened are exempt, because they may renew or release
   * a lock. Such a session has its own limit.
   */
  <R> CompletionStage<R> admit(ResultType<R> type, Supplier<CompletionStage<R>> request) {
    if (closed) {
      return CompletableFuture.completedFuture(type.failed(Refusals.CLIENT_CLOSED));
    }
    if (waiting.incrementAndGet() > maxRequests || !credits.take()) {
      waiting.decrementAndGet();
      return CompletableFuture.completedFuture(type.failed(new Outcome.Overloaded(retryAfter)));
    }
    return request
        .get()
        .whenComplete((result, failure) -> {
          credits.giveBack();
          waiting.decrementAndGet();
        })
        .thenApply(result -> type.mapFailure(result, this::explained));
  }

  /**
   * @param reason why no leader is reachable, or null if one is
   */
  void polled(@Nullable String reason) {
    whyNoLeader = reason;
  }

  /** Replaces {@code TimedOut} with {@code NoLeader} if no leader is reachable. */
  Outcome explained(Outcome outcome) {
    String why = whyNoLeader;
    return outcome instanceof Outcome.TimedOut && why != null ? new Outcome.NoLeader(why) : outcome;
  }

  /**
   * Refuses new requests, also in the application's sessions. Pending requests go on. Sessions that
   * are still open are left to expire, because their owners may rely on them to last for the whole
   * time to live.
   */
  void close() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }
}
