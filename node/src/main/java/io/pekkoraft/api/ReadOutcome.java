package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.util.function.Function;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * How a read ended: it is either {@link Answered} or {@link Refused}. A read changes nothing, so it
 * is always safe to repeat.
 *
 * <pre>{@code
 * TypedOutcome<String> text = outcome.map(bytes -> new String(bytes, UTF_8));
 * }</pre>
 */
@StableApi
@DoNotInherit
public sealed interface ReadOutcome {

  /** Returns whether the state machine has answered. */
  default boolean isAnswered() {
    return this instanceof Answered;
  }

  /**
   * Decodes the answer. A refusal becomes a {@link TypedOutcome.Unanswered} with the same reason.
   * An exception thrown by {@code decode} is passed on to the caller.
   */
  default <A> TypedOutcome<A> map(Function<? super byte[], ? extends A> decode) {
    return this instanceof Answered answered
        ? new TypedOutcome.Answered<>(answered.index(), decode.apply(answered.answer()))
        : new TypedOutcome.Unanswered<>(((Refused) this).why());
  }

  /**
   * The state machine has answered.
   *
   * @param index the position in the log of the last entry that the answer reflects. Pass it to
   *     {@link ReadConsistency#notBefore} so that a later read does not see an older state
   * @param answer what {@link StateMachine#query} returned
   */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Answered(long index, byte[] answer) implements ReadOutcome {
    @Override
    public String toString() {
      return "Answered[index=" + index + ", answer=" + answer.length + " B]";
    }
  }

  /**
   * There is no answer.
   *
   * @param why {@code NoLeader}, {@code Overloaded}, {@code Rejected}, {@code TooLarge}, {@code
   *     MemberFailed} or {@code TimedOut}
   */
  record Refused(Outcome why) implements ReadOutcome {}
}
