package io.pekkoraft.client;

/** Where a remote client sends the reads that any member may answer. */
public enum WeakReads {
  /** Round-robin over all members. This spreads the load, but a lagging member delays its reads. */
  IN_TURN,

  /**
   * The leader, or round-robin while there is none. The journal uses this, because one lagging
   * member would delay every replay of many pages.
   */
  AT_LEADER
}
