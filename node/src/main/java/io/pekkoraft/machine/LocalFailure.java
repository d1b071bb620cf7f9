package io.pekkoraft.machine;

/**
 * Marks an exception that a state machine throws because of the member's own disk, and not because
 * of the command. The other members apply that command successfully, so an operator must not be
 * told to skip it.
 */
public interface LocalFailure {
  /** Returns whether the store may refuse all further work until it is rolled back. */
  default boolean needsRollback() {
    return true;
  }
}
