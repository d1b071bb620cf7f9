package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;

/**
 * The handler of a command that needs the time, timers or effects.
 *
 * @param <S> the type of the state
 * @param <C> the type of the command
 * @param <R> the type of the reply
 */
@StableApi
@FunctionalInterface
public interface ContextHandler<S, C, R> {

  Update<S, R> apply(S state, C command, HandlerContext context);
}
