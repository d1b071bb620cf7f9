package io.pekkoraft.testkit.engine;

/**
 * The current faults of a simulated machine's disk. They remain when the member's process restarts.
 */
public final class DiskTrouble {
  /** All writes fail. */
  public boolean full;

  /** Only writes of snapshots fail. */
  public boolean refusesSnapshots;

  /** Reading a part of a snapshot, to send it to another member, fails. */
  public boolean hidesParts;

  /** Parts of snapshots are read with one bit flipped. */
  public boolean flipsParts;

  public void end() {
    full = false;
    refusesSnapshots = false;
    hidesParts = false;
    flipsParts = false;
  }
}
