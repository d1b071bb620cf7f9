package io.pekkoraft.machine;

/** A state machine that can check whether its current state survives a snapshot round trip. */
public interface CheckedState {

  /** Returns whether a command was applied since the last check. Thread-safe. */
  boolean needsCheck();

  /** Called between two commands, by the thread that runs the state machine. */
  void check();

  /**
   * Describes the problem that the last check found, and how to fix it. Returns an empty string if
   * there is no problem. Thread-safe.
   */
  String finding();
}
