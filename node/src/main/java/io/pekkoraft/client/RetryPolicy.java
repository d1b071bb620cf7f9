package io.pekkoraft.client;

import io.pekkoraft.message.Refusal;

/** Decides, for every client, after which failures a request is sent again as it is. */
public enum RetryPolicy {
  /** Only waits for a leader. For code on top of a client that has made its own attempts. */
  UNTIL_LED,
  /** For a command that could act twice. */
  WHILE_NOT_DONE,
  /** For a read, and a command that takes effect once however often it is sent. */
  IDEMPOTENT;

  /**
   * @param hasOtherMembers whether another member may serve the next attempt
   */
  public boolean retries(Refusal cause, boolean hasOtherMembers) {
    return switch (cause) {
      case NO_LEADER, MEMBER_STOPPED, MEMBER_REMOVED -> true;
      case OVERLOADED, TIMED_OUT -> this != UNTIL_LED;
      case UNANSWERED -> this == IDEMPOTENT;
      case MEMBER_FAILED -> hasOtherMembers;
      case SESSION_ENDED, OTHER_EPOCH, CLOSED, INVALID -> false;
    };
  }
}
