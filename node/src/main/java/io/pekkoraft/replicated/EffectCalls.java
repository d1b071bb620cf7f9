package io.pekkoraft.replicated;

import io.pekkoraft.api.Effect;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Calls the handlers of effects away from the state machine's thread, so that they may block. */
record EffectCalls(Handlers<?> handlers, SerializedValues values, Executor executor) {

  static EffectCalls of(Handlers<?> handlers, SerializedValues values, ActorSystem<?> system) {
    return new EffectCalls(
        handlers,
        values,
        task -> system.dispatchers().lookup(DispatcherSelector.blocking()).execute(task));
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
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }
}
