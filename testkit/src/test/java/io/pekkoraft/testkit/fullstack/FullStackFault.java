package io.pekkoraft.testkit.fullstack;

/** The kinds of faults in a full-stack run. */
public enum FullStackFault {
  /** Messages are lost. */
  LOSS(true),
  /** Messages arrive twice. */
  DUPLICATION(true),
  /** Messages overtake each other. */
  REORDERING(true),
  /** For a while, messages take up to three seconds. */
  DELAY(true),
  /** A link is cut in one direction. */
  ONE_WAY_CUT(true),
  /** The network is split into two sides. */
  PARTITION(true),
  /** The machines' clocks run at different rates. */
  CLOCK_DRIFT(false),
  /** Runnable mailboxes and tasks run in random order, as they would on threads. */
  SCHEDULING(false),
  /** A process is paused for a while. */
  PAUSE(false),
  /** A process is killed. Its unflushed writes survive. */
  KILL(false),
  /** An actor system terminates gracefully, and starts again. */
  TERMINATION(false),
  /** A member stops gracefully, and starts again in the same actor system. */
  STOP(false),
  /** A machine loses power during a storage call. */
  POWER_LOSS(false),
  /** All machines lose power. */
  POWER_LOSS_OF_ALL(false),
  /** A power loss drops or tears unflushed writes. Without this fault, they all survive. */
  UNFLUSHED_LOSS(false),
  /** The disks are slow. */
  SLOW_DISK(false),
  /** A flush fails. Later flushes succeed, but do not store the failed flush's data. */
  FLUSH_ERROR(false),
  /** A disk is full. */
  DISK_FULL(false),
  /** The leadership is handed over. */
  TRANSFER(true),
  /** A member's files are corrupted while it is down. */
  DAMAGE(true),
  /** A member's files are deleted while it is down. */
  WIPE(true),
  /** A message has the wrong group or boot id, or comes from a non-member. */
  FOREIGN_MESSAGE(true),
  /** A message cannot be decoded. */
  MALFORMED_MESSAGE(true),
  /** A connection between two processes breaks, or silently drops all traffic. */
  BROKEN_CONNECTION(true);

  private final boolean needsOthers;

  FullStackFault(boolean needsOthers) {
    this.needsOthers = needsOthers;
  }

  /** Returns whether this fault needs more than one member. */
  boolean needsOthers() {
    return needsOthers;
  }

  /** Returns whether this fault affects individual messages at random. */
  boolean affectsMessages() {
    return this == LOSS || this == DUPLICATION || this == REORDERING;
  }

  /**
   * Returns whether this fault has a separate random generator and schedule. A new kind of fault
   * that is scheduled separately leaves all runs without that fault unchanged.
   */
  boolean isScheduledSeparately() {
    return compareTo(DAMAGE) >= 0;
  }

  /**
   * Returns whether this fault is injected as a single event by the schedule that most faults
   * share. Continuous faults and separately scheduled ones are not.
   */
  boolean isEvent() {
    return switch (this) {
      case LOSS, DUPLICATION, REORDERING, CLOCK_DRIFT, SCHEDULING, UNFLUSHED_LOSS -> false;
      default -> !isScheduledSeparately();
    };
  }
}
