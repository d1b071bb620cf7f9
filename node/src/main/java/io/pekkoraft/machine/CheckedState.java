package io.pekkoraft.machine;

/** A state machine that can check whether its current state survives a snapshot round trip. */
public interface CheckedState {

  /** Returns whether a command was applied since the last check. Thread-safe. */
  boolean needsCheck();

  /** Called between two commands, by the thread that runs the state machine. */
  void check();

  /** Returns the problem that the last check found, or {@link Finding#NONE}. Thread-safe. */
  Finding finding();

  /**
   * A problem of the state.
   *
   * @param text describes the problem and how to fix it; empty if there is no problem
   * @param isUnwritable whether the problem prevents snapshots
   */
  record Finding(String text, boolean isUnwritable) {
    public static final Finding NONE = new Finding("", false);
  }
}
