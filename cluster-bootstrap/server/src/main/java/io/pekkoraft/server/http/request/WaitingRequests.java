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
 * The requests that wait for a majority. Before a stopping server closes their connections, it
 * tells them that their outcome is unknown.
 */
public final class WaitingRequests {
  private static final Outcome UNKNOWN =
      new Outcome.Indeterminate("this node is stopping, and no majority has answered yet");

  private static final long TO_LEAVE_MILLIS = 100;

  private final Map<Object, CompletableFuture<HttpResponse>> waiting = new ConcurrentHashMap<>();
  private volatile boolean ended;

  /**
   * The answer, or, if it does not come before the end, that it is unknown. After the end nothing
   * is begun any more.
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
    answer.whenComplete(
        (response, failure) -> {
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
   * Completes when nobody waits any more, at the latest after the grace, and the last answers have
   * had the time to leave.
   */
  public CompletionStage<Void> end(Duration grace) {
    return CompletableFuture.allOf(waiting.values().toArray(CompletableFuture[]::new))
        .exceptionally(failed -> null)
        .completeOnTimeout(null, grace.toMillis(), TimeUnit.MILLISECONDS)
        .thenRun(
            () -> {
              ended = true;
              waiting.values().forEach(request -> request.complete(Problem.of(UNKNOWN)));
            })
        .thenRunAsync(
            () -> {}, CompletableFuture.delayedExecutor(TO_LEAVE_MILLIS, TimeUnit.MILLISECONDS));
  }
}
