package io.pekkoraft.replicated;

import io.pekkoraft.api.Effect;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.callback.Completions;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;

/** Calls the handlers of effects away from the state machine's thread, so that they may block. */
record EffectCalls(Handlers<?> handlers, SerializedValues values, Executor executor) {

  /** Twice the places of the member's effects, because an overdue effect gives up its place. */
  private static final int MAX_THREADS = 256;

  static EffectCalls of(Handlers<?> handlers, SerializedValues values, ActorSystem<?> system) {
    return new EffectCalls(handlers, values, Completions.of(system).newExecutor(MAX_THREADS));
  }

  CompletionStage<?> start(Effect effect, int version) {
    return CompletableFuture.supplyAsync(() -> call(effect, version), executor)
        .thenCompose(started -> started);
  }

  private CompletionStage<?> call(Effect effect, int version) {
    Object value = values.read("the effect", effect.content());
    var handler = handlers.ofEffect(value, version);
    if (handler == null) {
      throw new IllegalStateException(
          "the effect %s has no handler; add one with onEffect"
              .formatted(value.getClass().getName()));
    }
    try {
      return Objects.requireNonNull(
          handler.function().run(value, effect.id()), "the handler of an effect returned null");
    } catch (RuntimeException | Error e) {
      // It is tried again like any other failure, but a test takes it for a bug.
      ApplicationErrors.report("the handler of " + value.getClass().getName() + " threw", e);
      throw e;
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }
}
