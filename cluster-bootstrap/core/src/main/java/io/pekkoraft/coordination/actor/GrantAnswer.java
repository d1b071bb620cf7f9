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
 * The caller's stage of a request for a lease. A loss is reported after the callbacks of this stage
 * have run, or the caller could note the grant last and believe that it holds the lease. A callback
 * may also do its work under the lease, so it is awaited for a tenth of the time to live at most.
 */
public final class GrantAnswer<T> {
  private static final int PATIENCE_DIVISOR = 10;

  private final CompletableFuture<T> stage = new CompletableFuture<>();
  private final CompletableFuture<T> noted = new CompletableFuture<>();
  private final Executor callbacks;

  /**
   * @param result of the request; its thread runs no code of the caller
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

  /** Runs a task, which may block, once the caller has the result; never, if the request failed. */
  public void afterwards(Consumer<T> task) {
    var unused = noted.thenAcceptAsync(task, callbacks);
  }
}
