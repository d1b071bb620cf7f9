package io.pekkoraft.machine;

import io.pekkoraft.api.StateMachine;

/** The state machine of one of the library's own groups, which have their own policies. */
public interface SystemMachine extends StateMachine, LeavesArraysAlone {

  /** Returns the group's policy, which never changes. Thread-safe. */
  GroupPolicy policy();

  /**
   * Returns whether the command changes the application's data. That is not so for what the library
   * writes by itself, such as leases and the placement of partitions.
   */
  default boolean isOfApplication(byte[] command) {
    return false;
  }

  /**
   * Returns the newest version that a leader may activate now, provided that all members support
   * it. Thread-safe.
   */
  default int allowedVersion() {
    return Integer.MAX_VALUE;
  }
}
