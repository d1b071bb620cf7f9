package io.pekkoraft.machine;

import io.pekkoraft.api.CommandContext;

/** The context of an entry, as a state machine sees it whose commands can share an entry. */
public interface SharedContext extends CommandContext {

  /** Returns whether the leader knew that all members can take this entry apart. */
  boolean isShared();

  /**
   * Begins the command at this position of the entry, which counts from 1.
   *
   * @return false if an operator has had that command skipped
   */
  boolean begin(int position);
}
