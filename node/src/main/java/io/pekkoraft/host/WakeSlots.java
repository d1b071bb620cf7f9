package io.pekkoraft.host;

import java.util.function.IntSupplier;

/**
 * Aligns the rare heartbeats of the sleeping (idle) leaders in a process, by ending long sleeps a
 * little early. The heartbeats then share network frames, and each thread wakes once for many
 * groups.
 *
 * @param members how many members the process has at present
 */
record WakeSlots(long electionTimeoutNanos, IntSupplier members) {
  /** With fewer members, aligning heartbeats saves too little. */
  private static final int FEWEST_MEMBERS = 32;

  private static final int TIMEOUTS_BETWEEN_SLOTS = 4;

  /**
   * Returns the delay until a leader's next heartbeat: the requested delay, shortened by at most a
   * tenth.
   */
  long align(long nowNanos, long afterNanos) {
    long slotNanos = TIMEOUTS_BETWEEN_SLOTS * electionTimeoutNanos;
    return afterNanos / 10 < slotNanos || members.getAsInt() < FEWEST_MEMBERS
        ? afterNanos
        : afterNanos - Math.floorMod(nowNanos + afterNanos, slotNanos);
  }
}
