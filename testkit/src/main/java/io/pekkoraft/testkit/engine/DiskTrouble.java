package io.pekkoraft.testkit.engine;

/** The current faults of a machine's disk. They outlive the process. */
public final class DiskTrouble {
  /** All writes fail. */
  public boolean full;

  /** Only writes of snapshots fail. */
  public boolean refusesSnapshots;

  /** Parts of snapshots cannot be read. */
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
