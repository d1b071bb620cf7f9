package io.pekkoraft.coordination.actor;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Makes sure that the caller gets the result of a lease request before it is told that the lease is
 * lost. In the opposite order, the caller would believe that it still holds the lease. The loss is
 * therefore reported only after the result's callbacks have returned. A callback may work for a
 * long time while it holds the lease, so the wait for the callbacks is limited to a tenth of the
 * lease's time to live.
 */
public final class GrantAnswer<T> {
  private static final int PATIENCE_DIVISOR = 10;

  private final CompletableFuture<T> stage = new CompletableFuture<>();
  private final CompletableFuture<T> noted = new CompletableFuture<>();
  private final Executor callbacks;

  /**
   * @param result the result of the request; the thread that completes it runs none of the caller's
   *     code
   */
  public GrantAnswer(ActorSystem<?> system, CompletionStage<T> result, Duration timeToLive) {
    callbacks = Completions.of(system).executor();
    var unused =
        result.whenCompleteAsync(
            (value, failure) -> {
              if (failure != null) {
                stage.completeExceptionally(failure);
                return;
              }
              var unusedToo =
                  Deadlines.complete(
                      system, noted, timeToLive.dividedBy(PATIENCE_DIVISOR), () -> value);
              stage.complete(value);
              noted.complete(value);
            },
            callbacks);
  }

  /** Returns the stage for the caller, whose callbacks may block. */
  public CompletionStage<T> stage() {
    return stage.minimalCompletionStage();
  }

  /** Runs a task once the caller has the result, unless the request failed. The task may block. */
  public void afterwards(Consumer<T> task) {
    var unused = noted.thenAcceptAsync(task, callbacks);
  }
}
