package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * The handle of a state that {@link Replicated#of} has defined.
 *
 * @param <C> the type of the commands
 * @param <S> the type of the state
 */
@StableApi
@DoNotInherit
public interface ReplicatedValueRef<C, S> extends ReplicatedRef<S> {

  /** Like {@link ReplicatedRef#ask}. The reply is the state after the command. */
  CompletionStage<S> ask(C command);

  /** Like {@link ReplicatedRef#askOnce}. The reply is the state after the command. */
  CompletionStage<S> askOnce(String key, Duration remembered, C command);

  @Override
  ReplicatedValueRef<C, S> withTimeout(Duration timeout);

  @Override
  ReplicatedValueRef<C, S> fromVersion(int version);
}
