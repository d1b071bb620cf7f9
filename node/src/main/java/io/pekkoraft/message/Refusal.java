package io.pekkoraft.message;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;

/**
 * The cause of a failed request. Code that reacts to a failure gets the cause from {@link #of}. It
 * never sends another request to find out the cause.
 *
 * <p>The wire format and the public {@code RaftClient} carry only an {@link Outcome}, which is
 * released and can gain neither a subtype nor a component. If two causes share a subtype, a fixed
 * phrase in the reason distinguishes them. Only this class writes the phrases, and only this class
 * looks into the reason of an outcome. Members of earlier releases send and expect the same
 * phrases, so the phrases must never change.
 */
@InternalApi
public enum Refusal {
  /** No leader is known, or the member that was asked does not lead. */
  NO_LEADER,
  OVERLOADED,
  /** The request timed out before it could take effect. */
  TIMED_OUT,
  /**
   * No answer arrived. This is the only cause that leaves open whether a command has taken effect.
   */
  UNANSWERED,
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

  private static final String OPEN_ANOTHER = "; open another";
  private static final String OF_OTHER_EPOCH = "this request belongs to another epoch than ";
  private static final String WAS_CLOSED = "this client was closed";
  private static final String AFTER_KIND = ": ";

  public static final Outcome.NoLeader MEMBER_IS_STOPPING =
      new Outcome.NoLeader("this member is stopping");
  public static final Outcome.NoLeader MEMBER_HAS_STOPPED =
      new Outcome.NoLeader("this member has stopped");
  public static final Outcome.NoLeader MEMBER_WAS_REMOVED =
      new Outcome.NoLeader(
          "this member was removed from the group. To add it again, start it with"
              + " pekko-raft.node.join = true and an empty data directory");
  public static final Outcome.Rejected HANDLE_CLOSED =
      new Outcome.Rejected("this handle was closed");
  public static final Outcome.Rejected CLIENT_CLOSED = new Outcome.Rejected(WAS_CLOSED);
  public static final Outcome.NoLeader CLIENT_ENDED = new Outcome.NoLeader("this client has ended");

  /**
   * The outcome when a session's client was closed. It is not {@code Rejected}, because the
   * application would react to that by opening a new session, which a closed client cannot do.
   */
  public static final Outcome.NoLeader CLIENT_OF_SESSION_CLOSED = new Outcome.NoLeader(WAS_CLOSED);

  /**
   * The outcome when the table of idempotency keys is full. {@code Overloaded} has no field for a
   * reason, so one extra nanosecond in the retry delay identifies this cause.
   */
  public static final Outcome.Overloaded KEYS_ARE_FULL =
      new Outcome.Overloaded(Duration.ofMillis(100).plusNanos(1));

  /** Explains {@link #KEYS_ARE_FULL}. */
  public static final String KEYS_ARE_FULL_TEXT =
      "the table of idempotency keys is full. Each key is kept for the time given in its request:"
          + " retry later, use a shorter time, or raise "
          + KeyRoom.SETTING
          + " on all members. Commands without a key are still accepted";

  public static final Outcome SESSION_CLOSED = sessionEnded("this session was closed");

  /** The outcome for {@link #SESSION_ENDED}. */
  public static Outcome sessionEnded(String why) {
    return new Outcome.Rejected(why + OPEN_ANOTHER);
  }

  /** The outcome for {@link #OTHER_EPOCH}. */
  public static Outcome otherEpoch(long present) {
    return new Outcome.Rejected(
        OF_OTHER_EPOCH
            + Long.toHexString(present)
            + ": the group was recovered, restored or formed again. Discard its sessions, indexes"
            + " and revisions, and read the state again");
  }

  /** The outcome for a refused membership change. Its reason begins with the kind of refusal. */
  static Outcome changeRefused(MembershipOutcome.Refused refused) {
    return new Outcome.Rejected(refused.why() + AFTER_KIND + refused.explanation());
  }

  /** Reverses {@link #changeRefused}. The result is empty for any other outcome. */
  static Optional<MembershipOutcome.Refused> ofChange(Outcome failure) {
    if (failure instanceof Outcome.Rejected rejected) {
      for (MembershipOutcome.Refusal why : MembershipOutcome.Refusal.values()) {
        String kind = why + AFTER_KIND;
        if (rejected.reason().startsWith(kind)) {
          return Optional.of(
              new MembershipOutcome.Refused(why, rejected.reason().substring(kind.length())));
        }
      }
    }
    return Optional.empty();
  }

  /** Whether a request has failed for this cause. */
  public boolean isCauseOf(Outcome outcome) {
    return !outcome.isAnswered() && of(outcome) == this;
  }

  /**
   * Returns the cause of a failure.
   *
   * @throws IllegalArgumentException if the outcome is {@code Committed}
   */
  public static Refusal of(Outcome failure) {
    if (failure instanceof Outcome.NoLeader) {
      if (failure.equals(MEMBER_IS_STOPPING) || failure.equals(MEMBER_HAS_STOPPED)) {
        return MEMBER_STOPPED;
      } else if (failure.equals(MEMBER_WAS_REMOVED)) {
        return MEMBER_REMOVED;
      }
      boolean isClosed = failure.equals(CLIENT_ENDED) || failure.equals(CLIENT_OF_SESSION_CLOSED);
      return isClosed ? CLOSED : NO_LEADER;
    } else if (failure instanceof Outcome.Rejected rejected) {
      return ofRejection(rejected);
    } else if (failure instanceof Outcome.NotLeader) {
      return NO_LEADER;
    } else if (failure instanceof Outcome.Overloaded) {
      return OVERLOADED;
    } else if (failure instanceof Outcome.TimedOut) {
      return TIMED_OUT;
    } else if (failure instanceof Outcome.Indeterminate) {
      return UNANSWERED;
    } else if (failure instanceof Outcome.MemberFailed) {
      return MEMBER_FAILED;
    } else if (failure instanceof Outcome.TooLarge) {
      return INVALID;
    }
    throw new IllegalArgumentException("the request has not failed: " + failure);
  }

  /** Returns a human-readable reason for the failure. */
  public static String describe(Outcome failure) {
    if (failure instanceof Outcome.NoLeader none) {
      return none.reason();
    } else if (failure instanceof Outcome.Rejected rejected) {
      return rejected.reason();
    }
    return failure instanceof Outcome.MemberFailed failed ? failed.reason() : failure.toString();
  }

  private static Refusal ofRejection(Outcome.Rejected rejected) {
    if (rejected.reason().endsWith(OPEN_ANOTHER)) {
      return SESSION_ENDED;
    } else if (rejected.reason().startsWith(OF_OTHER_EPOCH)) {
      return OTHER_EPOCH;
    }
    return rejected.equals(CLIENT_CLOSED) || rejected.equals(HANDLE_CLOSED) ? CLOSED : INVALID;
  }
}
