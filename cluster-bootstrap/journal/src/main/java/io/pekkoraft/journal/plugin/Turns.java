package io.pekkoraft.journal.plugin;

import io.pekkoraft.callback.UserCode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Passes the requests for each persistence id to the journal's client in the order in which the
 * plug-in received them. Otherwise a request that waits for its serializer, or is sent in parts,
 * could be overtaken. Requests for different ids do not wait for each other. Thread-safe.
 */
final class Turns {
  interface Request<T> {
    /**
     * @param sent the callback to run once the request has been sent. It lets the next request
     *     start before the returned stage completes
     */
    CompletionStage<T> begin(Runnable sent);
  }

  private final Map<String, CompletableFuture<Void>> latest = new ConcurrentHashMap<>();
  private final Executor executor;

  /**
   * @param executor starts queued requests, so that a long queue cannot overflow the stack
   */
  Turns(Executor executor) {
    this.executor = executor;
  }

  /** Queues a request that is ready to be sent. */
  <T> CompletionStage<T> send(String id, Supplier<CompletionStage<T>> request) {
    return send(id, CompletableFuture.completedFuture(id), none -> request.get());
  }

  /** Queues a request that is sent once its value is available. */
  <V, T> CompletionStage<T> send(
      String id, CompletionStage<V> value, Function<V, CompletionStage<T>> request) {
    return take(
        id,
        sent ->
            value.thenCompose(ready -> {
              CompletionStage<T> result = request.apply(ready);
              sent.run();
              return result;
            }));
  }

  /**
   * Starts a request after the id's earlier requests were sent. Never throws; the stage fails
   * instead.
   */
  <T> CompletionStage<T> take(String id, Request<T> request) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    CompletableFuture<Void> earlier = latest.put(id, turn);
    Runnable sent =
        () -> {
          if (turn.complete(null)) {
            latest.remove(id, turn);
          }
        };
    CompletionStage<T> result =
        earlier == null || earlier.isDone()
            ? UserCode.call(() -> request.begin(sent), CompletableFuture::failedFuture)
            : earlier.thenComposeAsync(over -> request.begin(sent), executor);
    if (!turn.isDone()) {
      var unused = result.whenComplete((value, failure) -> sent.run());
    }
    return result;
  }
}
