package io.pekkoraft.codec;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import java.time.Duration;

/**
 * Encodes the {@link Cause} of an outcome. The wire format has no field for it, so a fixed phrase
 * in the reason marks it, or a fixed delay. Members and clients of 0.6.0 send and expect these
 * marks, so they must never change.
 *
 * <p>A reason that has its mark already is sent as it is. Any other gets the mark, or is replaced
 * if the mark is the whole reason.
 */
final class WireCauses {
  private static final String MEMBER_IS_STOPPING = "this member is stopping";
  private static final String MEMBER_HAS_STOPPED = "this member has stopped";
  private static final String MEMBER_WAS_REMOVED =
      "this member was removed from the group. To add it again, start it with"
          + " pekko-raft.node.join = true and an empty data directory";
  private static final String CLIENT_HAS_ENDED = "this client has ended";
  private static final String CLIENT_WAS_CLOSED = "this client was closed";
  private static final String HANDLE_WAS_CLOSED = "this handle was closed";
  private static final String SESSION_ENDED_SUFFIX = "; open another";
  private static final String OTHER_EPOCH_PREFIX = "this request belongs to another epoch than ";

  /** The extra nanosecond tells a full table of keys from an ordinary delay of 100 ms. */
  private static final Duration KEYS_FULL_DELAY = Duration.ofMillis(100).plusNanos(1);

  private WireCauses() {}

  static String reason(Outcome.NoLeader outcome) {
    if (noLeader(outcome.reason()).cause() == outcome.cause()) {
      return outcome.reason();
    }
    return switch (outcome.cause()) {
      case MEMBER_STOPPED -> MEMBER_HAS_STOPPED;
      case MEMBER_REMOVED -> MEMBER_WAS_REMOVED;
      case CLOSED -> CLIENT_HAS_ENDED;
      default -> outcome.reason();
    };
  }

  static Outcome.NoLeader noLeader(String reason) {
    Cause cause =
        switch (reason) {
          case MEMBER_IS_STOPPING, MEMBER_HAS_STOPPED -> Cause.MEMBER_STOPPED;
          case MEMBER_WAS_REMOVED -> Cause.MEMBER_REMOVED;
          case CLIENT_HAS_ENDED, CLIENT_WAS_CLOSED -> Cause.CLOSED;
          default -> Cause.NO_LEADER;
        };
    return new Outcome.NoLeader(reason, cause);
  }

  static String reason(Outcome.Rejected outcome) {
    if (rejected(outcome.reason()).cause() == outcome.cause()) {
      return outcome.reason();
    }
    return switch (outcome.cause()) {
      case SESSION_ENDED -> outcome.reason() + SESSION_ENDED_SUFFIX;
      case OTHER_EPOCH -> OTHER_EPOCH_PREFIX + "the group: " + outcome.reason();
      case CLOSED -> CLIENT_WAS_CLOSED;
      default -> '"' + outcome.reason() + '"'; // an application's text that looks like a mark
    };
  }

  static Outcome.Rejected rejected(String reason) {
    if (reason.endsWith(SESSION_ENDED_SUFFIX)) {
      return new Outcome.Rejected(reason, Cause.SESSION_ENDED);
    } else if (reason.startsWith(OTHER_EPOCH_PREFIX)) {
      return new Outcome.Rejected(reason, Cause.OTHER_EPOCH);
    }
    boolean isClosed = reason.equals(CLIENT_WAS_CLOSED) || reason.equals(HANDLE_WAS_CLOSED);
    return new Outcome.Rejected(reason, isClosed ? Cause.CLOSED : Cause.INVALID);
  }

  static Duration delay(Outcome.Overloaded outcome) {
    return outcome.cause() == Cause.KEYS_FULL ? KEYS_FULL_DELAY : outcome.retryAfter();
  }

  static Outcome.Overloaded overloaded(Duration delay) {
    return delay.equals(KEYS_FULL_DELAY)
        ? new Outcome.Overloaded(delay.minusNanos(1), Cause.KEYS_FULL)
        : new Outcome.Overloaded(delay);
  }
}
