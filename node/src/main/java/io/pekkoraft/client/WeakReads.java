package io.pekkoraft.client;

/** Where a remote client sends the reads that any member may answer. */
public enum WeakReads {
  /**
   * Round-robin over all members. This spreads the load, but the reads that go to a lagging member
   * are delayed.
   */
  IN_TURN,

  /**
   * The leader, or round-robin while there is none. The journal uses this, because a long replay
   * reads many pages, and with round-robin one lagging member would delay every such replay.
   */
  AT_LEADER
}
