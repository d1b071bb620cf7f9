package io.pekkoraft.cluster.formation;

import org.apache.pekko.annotation.InternalApi;

/** The ways in which a member can start. {@link StartRule} chooses one. */
@InternalApi
public enum Start {
  /** Form the group with the other founders, by the rules of {@link BootstrapDecider}. */
  FORM,
  /** Look for the existing group, and never form it. */
  JOIN,
  /** Look for the existing group, and join it in place of this node's earlier member. */
  RETURN,
  /** Run in the group named in the stored formation events. The Raft log may still be empty. */
  BEGIN,
  /** Run in the group named in the stored formation events. An empty Raft log means data loss. */
  RESUME,
  /** Look for the group, and form it only after a {@link Permission} has arrived. */
  WAIT_FOR_PERMISSION,
  /** Look for the group, and form it if no reachable process reports that it exists. */
  WAIT_FOR_ANSWERS,
  /** Refuse to start, because the member has run before and its stored events are lost. */
  REFUSE_LOST_JOURNAL,
  /** Refuse to start, because the stored events belong to another data directory. */
  REFUSE_FOREIGN_JOURNAL;

  /** Whether the member knows of no group, and would form one if it were permitted to. */
  public boolean canForm() {
    return this == FORM || this == WAIT_FOR_PERMISSION || this == WAIT_FOR_ANSWERS;
  }
}
