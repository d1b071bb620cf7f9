package io.pekkoraft.cluster.formation;

import org.apache.pekko.annotation.InternalApi;

/** How a member starts, as {@link StartRule} decides. */
@InternalApi
public enum Start {
  /** It helps to form the group, by the rules of {@link BootstrapDecider}. */
  FORM,
  /** It looks for the group, and never forms it. */
  JOIN,
  /** It looks for the group, to take the place of the member that it replaces. */
  RETURN,
  /** It has stored its group, and runs. Its log may still be empty. */
  BEGIN,
  /** It has stored its group, and runs. An empty log is a lost one. */
  RESUME,
  /** It looks for the group, and forms it only when it is permitted to. */
  WAIT_FOR_PERMISSION,
  /** It looks for the group, and forms it if no process in reach knows of one. */
  WAIT_FOR_ANSWERS,
  /** It has run before, and has lost its journal. */
  REFUSE_LOST_JOURNAL,
  /** Its journal belongs to another data directory. */
  REFUSE_FOREIGN_JOURNAL;

  /** Whether the member knows of no group, and would form one if it were permitted to. */
  public boolean canForm() {
    return this == FORM || this == WAIT_FOR_PERMISSION || this == WAIT_FOR_ANSWERS;
  }
}
