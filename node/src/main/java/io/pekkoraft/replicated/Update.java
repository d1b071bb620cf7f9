package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import java.util.Objects;

/**
 * The result of a command handler: the new state, and the reply to the caller.
 *
 * @param <S> the type of the state
 * @param <R> the type of the reply
 */
@StableApi
public final class Update<S, R> {
  private final S state;
  private final R reply;

  private Update(S state, R reply) {
    this.state = state;
    this.reply = reply;
  }

  /**
   * @param state the state after the command; the present state if the command changes nothing
   * @param reply the reply to the caller
   * @throws NullPointerException if an argument is null
   */
  public static <S, R> Update<S, R> of(S state, R reply) {
    return new Update<>(
        Objects.requireNonNull(state, "the new state is null"),
        Objects.requireNonNull(reply, "the reply is null; reply with Done.done() or an Optional"));
  }

  /** Returns the state after the command. */
  public S state() {
    return state;
  }

  /** Returns the reply to the caller. */
  public R reply() {
    return reply;
  }
}
