package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command handler: the new state and the reply to the caller, or a refusal.
 *
 * @param <S> the type of the state
 * @param <R> the type of the reply
 */
@StableApi
public final class Update<S, R> {
  private static final String NULL_REPLY =
      "the reply is null; reply with Done.done() or an Optional";

  /** Null if the command is refused, or the state stays the same object. */
  private final @Nullable S state;

  private final @Nullable R reply;
  private final @Nullable Object refusal;

  private Update(@Nullable S state, @Nullable R reply, @Nullable Object refusal) {
    this.state = state;
    this.reply = reply;
    this.refusal = refusal;
  }

  /**
   * @param state the state after the command; the present state if the command changes nothing
   * @param reply the reply to the caller
   * @throws NullPointerException if an argument is null
   */
  public static <S, R> Update<S, R> of(S state, R reply) {
    return new Update<>(
        Objects.requireNonNull(state, "the new state is null"),
        Objects.requireNonNull(reply, NULL_REPLY),
        null);
  }

  /** Changes the state, and replies with {@link Done}. */
  public static <S> Update<S, Done> done(S state) {
    return of(state, Done.done());
  }

  /** Keeps the present state, and replies. */
  public static <S, R> Update<S, R> reply(R reply) {
    return new Update<>(null, Objects.requireNonNull(reply, NULL_REPLY), null);
  }

  /** Keeps the present state, and replies with {@link Done}. */
  public static <S> Update<S, Done> none() {
    return reply(Done.done());
  }

  /**
   * Refuses the command. The caller's stage fails with a {@link
   * io.pekkoraft.api.RaftRequestException}, whose method {@code refusal} returns the reason. A
   * handler that changes the state in place must refuse before its first change.
   *
   * @param reason any value with a serializer, such as an enum constant or a record
   * @throws NullPointerException if the reason is null
   */
  public static <S, R> Update<S, R> refuse(Object reason) {
    return new Update<>(null, null, Objects.requireNonNull(reason, "the reason is null"));
  }

  /** Returns the reason, if this is a refusal. */
  public Optional<Object> refusal() {
    return Optional.ofNullable(refusal);
  }

  /**
   * Returns the state after the command.
   *
   * @throws IllegalStateException if this is a refusal, or keeps the present state
   */
  public S state() {
    if (state == null && refusal == null) {
      throw new IllegalStateException("this update keeps the present state; use stateOr");
    }
    return present(state);
  }

  /** Returns the state after the command, given the state before it. */
  public S stateOr(S present) {
    return state == null ? present : state;
  }

  /**
   * Returns the reply to the caller.
   *
   * @throws IllegalStateException if this is a refusal
   */
  public R reply() {
    return present(reply);
  }

  private static <T> T present(@Nullable T part) {
    if (part == null) {
      throw new IllegalStateException("a refusal has neither a state nor a reply");
    }
    return part;
  }
}
