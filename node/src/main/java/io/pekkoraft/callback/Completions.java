package io.pekkoraft.callback;

import com.typesafe.config.Config;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The boundary between the library's threads and the application's callbacks, one for each actor
 * system. Every stage that the application gets passes through {@link #handOver}, so a callback
 * that blocks holds up no member, no other request and no deadline.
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
  private final Executor executor;

  private Completions(ActorSystem<?> system) {
    Config config = system.settings().config();
    isDirect = config.getBoolean("pekko-raft.direct-completion");
    executor =
        new CallbackQueue(
            system
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig("pekko-raft.callback-dispatcher")),
            config.getInt("pekko-raft.max-callback-threads"));
  }

  /** Those of an actor system. Look them up once, not for each request. */
  public static Completions of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * A stage that ends as the given one does, but is completed by a thread of the {@link #executor}.
   * Cancelling it does not cancel the given one. With {@code pekko-raft.direct-completion}, and if
   * it is complete already, this is the given stage itself.
   */
  public <T> CompletionStage<T> handOver(CompletionStage<T> stage) {
    if (isDirect || isComplete(stage)) {
      return stage;
    }
    CompletableFuture<T> handed = new CompletableFuture<>();
    var unused =
        stage.whenComplete(
            (value, failure) ->
                executor.execute(
                    failure == null
                        ? () -> handed.complete(value)
                        : () -> handed.completeExceptionally(failure)));
    return handed;
  }

  /** The JDK's minimal stages are futures too, but refuse to say whether they are done. */
  private static boolean isComplete(CompletionStage<?> stage) {
    return stage.getClass() == CompletableFuture.class && stage.toCompletableFuture().isDone();
  }

  /**
   * Runs the application's code, also with {@code pekko-raft.direct-completion}. Tasks may block,
   * and may run at the same time. None is rejected: once the actor system has no threads any more,
   * the caller runs them.
   */
  public Executor executor() {
    return executor;
  }

  /**
   * Runs an action that blocks and depends on a stage of {@link #handOver}, with or without direct
   * completion.
   */
  public Executor forBlocking() {
    return isDirect ? executor : Runnable::run;
  }
}
