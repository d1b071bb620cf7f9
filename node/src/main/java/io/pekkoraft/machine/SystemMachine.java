package io.pekkoraft.machine;

import io.pekkoraft.api.StateMachine;

/** The state machine of one of the library's own groups, which have their own policies. */
public interface SystemMachine extends StateMachine {

  /** Always returns the same policy. Any thread may ask. */
  GroupPolicy policy();

  /**
   * Returns the newest version that a leader may put in force now, if all members know it. Any
   * thread may ask.
   */
  default int allowedVersion() {
    return Integer.MAX_VALUE;
  }
}
