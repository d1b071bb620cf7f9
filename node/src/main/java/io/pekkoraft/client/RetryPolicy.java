package io.pekkoraft.client;

import io.pekkoraft.api.Outcome.Cause;

/** Decides after which failures a client retries a request. */
public enum RetryPolicy {
  /**
   * Retries only while there is no leader or the member is unavailable. For callers whose client
   * already does its own retries.
   */
  UNTIL_LED,
  /** Retries only if the command has certainly not taken effect. For non-idempotent commands. */
  WHILE_NOT_DONE,
  /** Also retries after an unknown outcome. For reads and idempotent commands. */
  IDEMPOTENT;

  /**
   * @param hasOtherMembers whether another member may serve the next attempt
   */
  public boolean retries(Cause cause, boolean hasOtherMembers) {
    return switch (cause) {
      case NO_LEADER, MEMBER_STOPPED -> true;
      case OVERLOADED, KEYS_FULL, TIMED_OUT -> this != UNTIL_LED;
      case UNANSWERED -> this == IDEMPOTENT;
      case MEMBER_FAILED, MEMBER_REMOVED -> hasOtherMembers;
      case NONE, SESSION_ENDED, OTHER_EPOCH, CLOSED, INVALID -> false;
    };
  }
}
