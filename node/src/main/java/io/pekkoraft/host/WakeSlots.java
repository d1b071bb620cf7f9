package io.pekkoraft.host;

import java.util.function.IntSupplier;

/**
 * Aligns the heartbeats of the sleeping leaders in a process. The leader of an idle group sleeps,
 * which means that it sends heartbeats only rarely. This class ends long sleeps a little early, so
 * that they end at the same moments. The heartbeats can then share network frames, and each thread
 * wakes once for many groups.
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
