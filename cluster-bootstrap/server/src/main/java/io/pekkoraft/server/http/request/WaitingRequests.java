package io.pekkoraft.server.http.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.server.http.response.Problem;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Tracks the HTTP requests that are waiting for a majority of the group to answer. When the server
 * stops, it tells their clients that the outcome is unknown, and then closes their connections.
 */
public final class WaitingRequests {
  private static final Outcome UNKNOWN =
      new Outcome.Indeterminate("this node is stopping, and no majority has answered yet");

  private static final long FLUSH_MILLIS = 100;

  private final Map<Object, CompletableFuture<HttpResponse>> waiting = new ConcurrentHashMap<>();
  private volatile boolean ended;

  /**
   * Runs a request, and returns its response, or an unknown outcome if the server stops first.
   * After {@link #end}, new requests are refused.
   */
  public CompletionStage<HttpResponse> await(Supplier<CompletionStage<HttpResponse>> request) {
    if (ended) {
      return CompletableFuture.completedFuture(
          Problem.unavailable(
              "Stopping", "this node is stopping: send the request to another node"));
    }
    CompletionStage<HttpResponse> answer = request.get();
    CompletableFuture<HttpResponse> first = new CompletableFuture<>();
    Object ticket = new Object();
    waiting.put(ticket, first);
    answer.whenComplete((response, failure) -> {
      waiting.remove(ticket);
      if (failure == null) {
        first.complete(response);
      } else {
        first.completeExceptionally(failure);
      }
    });
    if (ended) {
      first.complete(Problem.of(UNKNOWN));
    }
    return first;
  }

  /**
   * Waits up to the grace period for the pending requests, and answers the rest with an unknown
   * outcome. Completes after a short delay that lets the last responses be sent.
   */
  public CompletionStage<Void> end(Duration grace) {
    return CompletableFuture.allOf(waiting.values().toArray(CompletableFuture[]::new))
        .exceptionally(failed -> null)
        .completeOnTimeout(null, grace.toMillis(), TimeUnit.MILLISECONDS)
        .thenRun(() -> {
          ended = true;
          waiting.values().forEach(request -> request.complete(Problem.of(UNKNOWN)));
        })
        .thenRunAsync(
            () -> {}, CompletableFuture.delayedExecutor(FLUSH_MILLIS, TimeUnit.MILLISECONDS));
  }
}
