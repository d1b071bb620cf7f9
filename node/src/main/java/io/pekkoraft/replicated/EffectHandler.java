package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import java.util.concurrent.CompletionStage;

/**
 * Carries out an effect that a command handler has {@linkplain HandlerContext#effect requested}.
 *
 * @param <E> the type of the effect
 */
@StableApi
@FunctionalInterface
public interface EffectHandler<E> {

  /**
   * Starts the effect. Only the leader calls this, for several effects at once and on threads that
   * may block.
   *
   * @param id the same in each attempt, and different for every other effect, even after a restore.
   *     Pass it to the other system, so that it can ignore a repetition
   * @return a stage that completes when the effect is done. If it fails, or this method throws, the
   *     effect is tried again. The test kit takes an unchecked exception of this method for a bug
   */
  CompletionStage<?> run(E effect, String id) throws Exception;
}
