package io.pekkoraft.client;

/** Where a remote client sends the reads that any member may answer. */
public enum WeakReads {
  /**
   * To all members in turn. This spreads the load, but a member that is behind delays its share.
   */
  IN_TURN,

  /** To the leader, and to all members in turn only while there is none. */
  AT_LEADER
}
