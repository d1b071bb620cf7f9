package io.pekkoraft.machine;

/**
 * What a group's {@link io.pekkoraft.api.TypedStateMachine} does with a command that it cannot
 * decode.
 *
 * <p>Release 0.6.0 passes over such a command. Its logs must replay as they did, and its members
 * must agree with ours. So the rule changes at a log entry, {@link
 * io.pekkoraft.layout.SessionRequest.StopAtUnreadable}, which a leader writes as soon as all
 * members support it. A new group gets it before its first command.
 */
public enum UnreadableCommands {
  /** The group has no such state machine, so its log needs no entry. */
  IRRELEVANT,

  /** The log still lacks the entry. */
  PASSED_OVER,

  /** The member stops applying at the command. */
  STOP
}
