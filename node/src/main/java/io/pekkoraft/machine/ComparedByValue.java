package io.pekkoraft.machine;

import org.jspecify.annotations.Nullable;

/**
 * Hashes the results and the state of a state machine by their content, because equal values may
 * have different bytes.
 */
public interface ComparedByValue {

  /**
   * Returns a digest of the reply to the command that was just applied. Returns 0 if no command has
   * been given a reply since the last call.
   */
  long takeReplyDigest();

  /**
   * Returns a digest of the state, or a constant if the state has more than this many parts, such
   * as elements and objects. The time that it takes is bounded by that number.
   */
  long stateDigest(long mostParts);

  /**
   * Returns the change that a check or a snapshot has made to the state since the last call, or
   * null if there is none.
   */
  @Nullable ChangedByReaderException takeChange();
}
