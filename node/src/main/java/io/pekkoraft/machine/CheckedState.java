package io.pekkoraft.machine;

/** A state machine that can find out whether a snapshot would give back its present state. */
public interface CheckedState {

  /** Whether a command was applied since the last check. Any thread may ask. */
  boolean needsCheck();

  /** Called between two commands, by the thread that runs the state machine. */
  void check();

  /** What the last check has found, and the remedy; empty if nothing. Any thread may ask. */
  String finding();
}
