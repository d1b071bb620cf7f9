package io.pekkoraft.testkit.engine;

/** What is wrong with a machine's disk at present; outlives the process. */
public final class DiskTrouble {
  /** Nothing can be written any more. */
  public boolean full;

  /** No snapshot can be written, all else can. */
  public boolean refusesSnapshots;

  /** Parts of snapshots cannot be read. */
  public boolean hidesParts;

  /** Parts of snapshots are read with a bit wrong. */
  public boolean flipsParts;

  public void end() {
    full = false;
    refusesSnapshots = false;
    hidesParts = false;
    flipsParts = false;
  }
}
