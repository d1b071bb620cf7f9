package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.Arrays;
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
 *
 * <p>To react to a particular failure, use {@link #cause}. A reason is for people, and its words
 * may change.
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

  /** Returns why the command has no result. One kind of outcome can have several causes. */
  default Cause cause() {
    return switch (this) {
      case Committed _ -> Cause.NONE;
      case NotLeader _ -> Cause.NO_LEADER;
      case NoLeader none -> none.cause;
      case Overloaded full -> full.cause;
      case Indeterminate _ -> Cause.UNANSWERED;
      case Rejected rejected -> rejected.cause;
      case TooLarge _ -> Cause.INVALID;
      case MemberFailed _ -> Cause.MEMBER_FAILED;
      case TimedOut _ -> Cause.TIMED_OUT;
    };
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
   * @param cause {@code NO_LEADER}, {@code MEMBER_STOPPED}, {@code MEMBER_REMOVED} or {@code
   *     CLOSED}
   */
  record NoLeader(String reason, Cause cause) implements Outcome {
    public NoLeader {
      cause.requireOneOf(Cause.NO_LEADER, Cause.MEMBER_STOPPED, Cause.MEMBER_REMOVED, Cause.CLOSED);
    }

    /** Creates an outcome with the cause {@link Cause#NO_LEADER}. */
    public NoLeader(String reason) {
      this(reason, Cause.NO_LEADER);
    }

    @Override
    public String toString() {
      return "NoLeader[reason=" + reason + "]";
    }
  }

  /**
   * The command did not take effect, because too many requests are waiting already, or because the
   * table of idempotency keys is full.
   *
   * @param retryAfter how long to wait before you try again
   * @param cause {@code OVERLOADED} or {@code KEYS_FULL}
   */
  record Overloaded(Duration retryAfter, Cause cause) implements Outcome {
    public Overloaded {
      cause.requireOneOf(Cause.OVERLOADED, Cause.KEYS_FULL);
    }

    /** Creates an outcome with the cause {@link Cause#OVERLOADED}. */
    public Overloaded(Duration retryAfter) {
      this(retryAfter, Cause.OVERLOADED);
    }

    @Override
    public String toString() {
      String detail = cause == Cause.OVERLOADED ? "" : ", cause=" + cause;
      return "Overloaded[retryAfter=" + retryAfter + detail + "]";
    }
  }

  /**
   * The command may have taken effect, may do so later, or may never do so. Typically the timeout
   * expired, or the leader lost its leadership, after the command had been sent.
   */
  record Indeterminate(String reason) implements Outcome {}

  /**
   * The command was refused and did not take effect. Repeating it does not help until the cause
   * that {@code reason} names is removed.
   *
   * @param cause {@code INVALID}, {@code SESSION_ENDED}, {@code OTHER_EPOCH} or {@code CLOSED}
   */
  record Rejected(String reason, Cause cause) implements Outcome {
    public Rejected {
      cause.requireOneOf(Cause.INVALID, Cause.SESSION_ENDED, Cause.OTHER_EPOCH, Cause.CLOSED);
    }

    /** Creates an outcome with the cause {@link Cause#INVALID}. */
    public Rejected(String reason) {
      this(reason, Cause.INVALID);
    }

    @Override
    public String toString() {
      return "Rejected[reason=" + reason + "]";
    }
  }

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

  /** Why a request has failed. Later versions may add causes. */
  enum Cause {
    /** The request has not failed. */
    NONE,
    /** No leader is known, or the member that was asked does not lead. */
    NO_LEADER,
    /** Too many requests are waiting. */
    OVERLOADED,
    /** The table of idempotency keys is full. Commands without a key are still accepted. */
    KEYS_FULL,
    /** The request timed out before it could take effect. */
    TIMED_OUT,
    /**
     * No answer arrived. This is the only cause that leaves open whether a command has taken
     * effect.
     */
    UNANSWERED,
    /** The member cannot work; see {@link MemberFailed}. */
    MEMBER_FAILED,
    /** The member was stopped, or is stopping. */
    MEMBER_STOPPED,
    /** The member was removed from its group, and so no longer hears from a leader. */
    MEMBER_REMOVED,
    /** The session has ended. The command can be retried in another session. */
    SESSION_ENDED,
    /**
     * The request is bound to one epoch, but its client has since learned that the group is in
     * another.
     */
    OTHER_EPOCH,
    /** The client or handle was closed. */
    CLOSED,
    /** The request itself is invalid, so a retry cannot help. */
    INVALID;

    private void requireOneOf(Cause... allowed) {
      if (!Arrays.asList(allowed).contains(this)) {
        throw new IllegalArgumentException(
            "the cause is " + this + "; it must be one of " + Arrays.toString(allowed));
      }
    }
  }
}
