package io.pekkoraft.message;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import java.time.Duration;
import org.apache.pekko.annotation.InternalApi;

/**
 * The refusals whose {@link Cause} is more specific than their kind of outcome. Code that reacts to
 * a failure gets the cause from {@link Outcome#cause}. It never reads the reason, and never sends
 * another request to find out the cause.
 */
@InternalApi
public final class Refusals {
  public static final Outcome.NoLeader MEMBER_IS_STOPPING =
      new Outcome.NoLeader("this member is stopping", Cause.MEMBER_STOPPED);
  public static final Outcome.NoLeader MEMBER_HAS_STOPPED =
      new Outcome.NoLeader("this member has stopped", Cause.MEMBER_STOPPED);
  public static final Outcome.NoLeader MEMBER_WAS_REMOVED =
      new Outcome.NoLeader(
          "this member was removed from the group. To add it again, start it with"
              + " pekko-raft.node.join = true and an empty data directory",
          Cause.MEMBER_REMOVED);
  public static final Outcome.Rejected HANDLE_CLOSED =
      new Outcome.Rejected("this handle was closed", Cause.CLOSED);
  public static final Outcome.Rejected CLIENT_CLOSED =
      new Outcome.Rejected("this client was closed", Cause.CLOSED);
  public static final Outcome.NoLeader CLIENT_ENDED =
      new Outcome.NoLeader("this client has ended", Cause.CLOSED);

  /**
   * The outcome when a session's client was closed. It is not {@code Rejected}, because the
   * application would react to that by opening a new session, which a closed client cannot do.
   */
  public static final Outcome.NoLeader CLIENT_OF_SESSION_CLOSED =
      new Outcome.NoLeader(CLIENT_CLOSED.reason(), Cause.CLOSED);

  public static final Outcome.Overloaded KEYS_ARE_FULL =
      new Outcome.Overloaded(Duration.ofMillis(100), Cause.KEYS_FULL);

  public static final Outcome NO_SUCH_EFFECT =
      new Outcome.Rejected("no effect with this id waits at this member");

  public static final Outcome SESSION_CLOSED = sessionEnded("this session was closed");

  private Refusals() {}

  /** The outcome for {@link Cause#SESSION_ENDED}. */
  public static Outcome sessionEnded(String why) {
    return new Outcome.Rejected(why + "; open another", Cause.SESSION_ENDED);
  }

  /** The outcome for {@link Cause#OTHER_EPOCH}. */
  public static Outcome otherEpoch(long present) {
    return new Outcome.Rejected(
        "this request belongs to another epoch than "
            + Long.toHexString(present)
            + ": the group was recovered, restored or formed again. Discard its sessions, indexes"
            + " and revisions, and read the state again",
        Cause.OTHER_EPOCH);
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
}
