package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * How a request with a typed answer ended: it is either {@link Answered} or {@link Unanswered}.
 *
 * <pre>{@code
 * counter.add(1).thenAccept(outcome -> {
 *   if (outcome.isAnswered()) {
 *     System.out.println("The sum is " + outcome.answer());
 *   } else if (outcome.mayBeDone()) {
 *     System.out.println("It is unknown whether 1 was added: " + outcome);
 *   } else {
 *     System.out.println("Nothing was added, so it is safe to try again: " + outcome);
 *   }
 * });
 * }</pre>
 *
 * @param <A> the type of the answer
 */
@StableApi
@DoNotInherit
public sealed interface TypedOutcome<A> {

  /**
   * Returns the answer.
   *
   * @throws NoSuchElementException if there is no answer. Its message gives the reason
   */
  A answer();

  /** Returns whether there is an {@link #answer}. */
  default boolean isAnswered() {
    return this instanceof Answered;
  }

  /**
   * Returns whether the request was carried out or may still be. If this is false, you can send it
   * again without the risk that it takes effect twice.
   */
  default boolean mayBeDone() {
    return !(this instanceof Unanswered<A> unanswered) || unanswered.why().mayBeDone();
  }

  /**
   * Transforms the answer and keeps its index. An outcome without an answer keeps its reason, and
   * {@code change} is not called. An exception thrown by {@code change} is passed on to the caller.
   */
  default <B> TypedOutcome<B> map(Function<? super A, ? extends B> change) {
    return this instanceof Answered<A> answered
        ? new Answered<>(answered.index(), change.apply(answered.answer()))
        : new Unanswered<>(((Unanswered<A>) this).why());
  }

  /**
   * The request was carried out, and the state machine has answered.
   *
   * @param index for a command, its position in the log; for a read, the position of the last
   *     command that the answer reflects
   */
  record Answered<A>(long index, A answer) implements TypedOutcome<A> {}

  /**
   * There is no answer.
   *
   * @param why what happened instead. The reason is {@code Rejected} if serialization fails for a
   *     query, for the answer to a query, or for a command that was not yet sent. It is {@code
   *     Indeterminate} if a member cannot deserialize a command, or if a command took effect but
   *     serialization failed for its answer
   */
  record Unanswered<A>(Outcome why) implements TypedOutcome<A> {
    @Override
    public A answer() {
      throw new NoSuchElementException(why.toString());
    }
  }
}
