package io.pekkoraft.machine;

import io.pekkoraft.api.StateMachine;

/** The state machine of one of the library's own groups, which have their own policies. */
public interface SystemMachine extends StateMachine {

  /** Returns the group's policy, which never changes. Thread-safe. */
  GroupPolicy policy();

  /**
   * Returns the newest version that a leader may activate now, provided that all members support
   * it. Thread-safe.
   */
  default int allowedVersion() {
    return Integer.MAX_VALUE;
  }
}
