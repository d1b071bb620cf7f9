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
 * Hands the requests of each persistence id to the journal's client in the order in which a plug-in
 * has accepted them. The client keeps that order, but a request may first wait for its serializer,
 * or be sent in parts. Requests of other ids do not wait. Thread-safe.
 */
final class Turns {
  interface Request<T> {
    /**
     * @param sent lets the next request begin. The end of the returned stage does that too
     */
    CompletionStage<T> begin(Runnable sent);
  }

  private final Map<String, CompletableFuture<Void>> latest = new ConcurrentHashMap<>();
  private final Executor executor;

  /**
   * @param executor begins the requests that had to wait, so that many cannot overflow the stack
   */
  Turns(Executor executor) {
    this.executor = executor;
  }

  /** For a request that is with the client as soon as it has begun. */
  <T> CompletionStage<T> send(String id, Supplier<CompletionStage<T>> request) {
    return send(id, CompletableFuture.completedFuture(id), none -> request.get());
  }

  /** For a request that is with the client as soon as it has its value. */
  <V, T> CompletionStage<T> send(
      String id, CompletionStage<V> value, Function<V, CompletionStage<T>> request) {
    return take(
        id,
        sent ->
            value.thenCompose(
                ready -> {
                  CompletionStage<T> result = request.apply(ready);
                  sent.run();
                  return result;
                }));
  }

  /** Never throws: the stage fails instead. */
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
