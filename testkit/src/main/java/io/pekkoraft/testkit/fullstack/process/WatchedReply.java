package io.pekkoraft.testkit.fullstack.process;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The stage that a simulated process gets for a request to a replicated state. */
final class WatchedReply<T> extends InjectedCallbacks<T> {
  private WatchedReply() {}

  static <T> CompletionStage<T> of(CompletionStage<T> reply) {
    WatchedReply<T> watched = new WatchedReply<>();
    var unused =
        reply.handle((value, failure) ->
            failure == null ? watched.complete(value) : watched.completeExceptionally(failure));
    return watched;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return dependent(new WatchedReply<>());
  }

  @Override
  protected @Nullable InjectedProcess runningProcess() {
    MachineBoot running = MachineBoot.currentOrNull();
    return running == null ? null : running.process();
  }
}
