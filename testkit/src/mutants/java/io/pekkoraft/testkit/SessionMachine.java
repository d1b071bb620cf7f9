package io.pekkoraft.testkit;

/**
 * A simulated machine whose process has a session with the coordination group. It may also run a
 * Raft member.
 */
interface SessionMachine {

  String name();

  /** Returns the machine's index in the network. */
  int index();

  boolean isRunning();

  /** Returns the boot id of the current process. The machine must be running. */
  long bootId();

  /** Returns the time on the machine's own clock. */
  long localNanos();

  /** Converts a duration on the machine's own clock to virtual time. */
  long virtualDuration(long ownNanos);

  /** Returns the virtual time at which the process was last paused. */
  long pausedNanos();

  boolean isPaused();

  /** Schedules a task in the current process. A pause delays the task, and a crash drops it. */
  void later(long afterNanos, Runnable what);

  /** Schedules a delivery to whichever process runs on the machine at that time. */
  void arrives(long atNanos, Runnable what);
}
