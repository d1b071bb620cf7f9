package io.pekkoraft.callback;

import com.typesafe.config.Config;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Moves the application's callbacks off the library's threads. Each actor system has one instance.
 * Every stage that the application gets passes through {@link #handOver}, so a blocking callback
 * cannot delay a member, another request or a deadline.
 */
public final class Completions implements Extension {
  private static final ExtensionId<Completions> ID =
      new ExtensionId<>() {
        @Override
        public Completions createExtension(ActorSystem<?> system) {
          return new Completions(system);
        }
      };

  private final boolean isDirect;
  private final Executor pool;
  private final Executor executor;

  private Completions(ActorSystem<?> system) {
    Config config = system.settings().config();
    isDirect = config.getBoolean("pekko-raft.direct-completion");
    pool =
        system
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig("pekko-raft.callback-dispatcher"));
    executor = newExecutor(config.getInt("pekko-raft.max-callback-threads"));
  }

  /** Returns the actor system's instance. Look it up once, not for each request. */
  public static Completions of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns why a stage has failed, without the wrappers that dependent stages add. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause(cause) : failure;
  }

  /**
   * Returns a new stage that has the same result but is completed on the {@link #executor}.
   * Cancelling the new stage does not cancel the given stage. Returns the given stage itself if it
   * is already complete, or if {@code pekko-raft.direct-completion} is on.
   */
  public <T> CompletionStage<T> handOver(CompletionStage<T> stage) {
    if (isDirect || isComplete(stage)) {
      return stage;
    }
    CompletableFuture<T> handed = new CompletableFuture<>();
    var unused =
        stage.whenComplete((value, failure) ->
            executor.execute(
                failure == null
                    ? () -> handed.complete(value)
                    : () -> handed.completeExceptionally(failure)));
    return handed;
  }

  /**
   * Checks the stage's exact class first, because the JDK's minimal stages throw from {@code
   * isDone}.
   */
  private static boolean isComplete(CompletionStage<?> stage) {
    return stage.getClass() == CompletableFuture.class && stage.toCompletableFuture().isDone();
  }

  /**
   * Returns the executor for application code, regardless of {@code pekko-raft.direct-completion}.
   * Tasks may block and may run concurrently. After the actor system has terminated, they run on
   * the calling thread instead of being rejected.
   */
  public Executor executor() {
    return executor;
  }

  /** Returns an executor like {@link #executor}, whose tasks do not count against its limit. */
  public Executor newExecutor(int maxThreads) {
    return new CallbackQueue(pool, maxThreads);
  }

  /**
   * Returns the executor for a blocking callback on a stage from {@link #handOver}. The executor
   * switches threads only if {@code pekko-raft.direct-completion} is on. Otherwise the stage
   * already completes on a thread that may block.
   */
  public Executor forBlocking() {
    return isDirect ? executor : Runnable::run;
  }
}
