package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.util.NoSuchElementException;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The codecs for the commands, queries and answers of a group. The group's {@link
 * TypedStateMachine} and every {@link TypedRaftClient} must use the same ones.
 *
 * @param commands the codec for commands
 * @param queries the codec for queries
 * @param answers the codec for the answers to both commands and queries
 */
@StableApi
public record Codecs<C, Q, A>(Codec<C> commands, Codec<Q> queries, Codec<A> answers) {

  /**
   * Decodes the answer of a {@link TypedStateMachine} to a command that was proposed as bytes.
   *
   * @throws NoSuchElementException if the outcome contains no answer; the message says why
   */
  public A answer(Outcome.Committed done) {
    return TypedAnswers.read(done, answers).answer();
  }

  /** Returns codecs that use Pekko Serialization; see {@link Codec#serialization}. */
  public static <C, Q, A> Codecs<C, Q, A> serialization(
      ActorSystem<?> system, Class<C> commands, Class<Q> queries, Class<A> answers) {
    return new Codecs<>(
        Codec.serialization(system, commands),
        Codec.serialization(system, queries),
        Codec.serialization(system, answers));
  }
}
