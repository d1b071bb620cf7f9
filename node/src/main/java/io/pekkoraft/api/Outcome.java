package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.function.Function;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * How a command ended. Every request ends with an outcome, at the latest when its timeout is over.
 * Most callers need to tell only three cases apart:
 *
 * <pre>{@code
 * if (outcome.isAnswered()) {
 *   // Committed: the command took effect.
 * } else if (outcome.mayBeDone()) {
 *   // Indeterminate: it may have taken effect, or may do so later, even after a read.
 * } else {
 *   // It did not take effect and never will. The kind of outcome says why.
 * }
 * }</pre>
 */
@StableApi
@DoNotInherit
public sealed interface Outcome {

  /** Returns whether the command is {@link Committed}, so that there is a result. */
  default boolean isAnswered() {
    return this instanceof Committed;
  }

  /**
   * Returns whether the command has taken effect or may still do so. If this is false, you can send
   * the command again without the risk that it takes effect twice.
   */
  default boolean mayBeDone() {
    return this instanceof Committed || this instanceof Indeterminate;
  }

  /**
   * Decodes the result of a committed command. Any other outcome becomes the reason of a {@link
   * TypedOutcome.Unanswered}. An exception thrown by {@code decode} is passed on to the caller.
   */
  default <A> TypedOutcome<A> map(Function<? super byte[], ? extends A> decode) {
    return this instanceof Committed committed
        ? new TypedOutcome.Answered<>(committed.index(), decode.apply(committed.result()))
        : new TypedOutcome.Unanswered<>(this);
  }

  /**
   * A majority of the members has stored the command, and the state machine has applied it.
   *
   * @param index the position of the command in the log
   * @param result what the state machine answered
   */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Committed(long index, byte[] result) implements Outcome {
    @Override
    public String toString() {
      return "Committed[index=" + index + ", result=" + result.length + " B]";
    }
  }

  /**
   * The command did not take effect, because the member that was asked is not the leader.
   *
   * @param leader the leader that this member knows of, or null
   */
  record NotLeader(@Nullable NodeId leader) implements Outcome {}

  /**
   * The command did not take effect, because no leader is known.
   *
   * @param reason why there is none, as far as this process can tell
   */
  record NoLeader(String reason) implements Outcome {}

  /**
   * The command did not take effect, because too many requests are waiting already.
   *
   * @param retryAfter how long to wait before you try again
   */
  record Overloaded(Duration retryAfter) implements Outcome {}

  /**
   * The command may have taken effect, may do so later, or may never do so. Typically the timeout
   * expired, or the leader lost its leadership, after the command had been sent.
   */
  record Indeterminate(String reason) implements Outcome {}

  /**
   * The command was refused and did not take effect. Repeating it does not help until the cause
   * that {@code reason} names is removed.
   */
  record Rejected(String reason) implements Outcome {}

  /** The command did not take effect, because it has more than {@code limitBytes} bytes. */
  record TooLarge(long limitBytes) implements Outcome {}

  /**
   * The command did not take effect, because the member cannot work. Either its storage has failed,
   * or it is the leader and its state machine threw an exception at an earlier command. In the
   * second case it applies nothing until the code is fixed or that command is skipped. A leader
   * whose log has filled up because snapshots keep failing accepts only a few commands a second,
   * and returns this outcome for the rest.
   */
  record MemberFailed(String reason) implements Outcome {}

  /**
   * The command did not take effect, because the timeout expired before the command reached the
   * log.
   */
  record TimedOut(Duration after) implements Outcome {}
}
