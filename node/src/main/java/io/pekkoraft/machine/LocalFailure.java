package io.pekkoraft.machine;

/**
 * Marks an exception that a state machine throws because of the member's own disk, and not because
 * of the command. Other members apply that command, so an operator must not be told to skip it.
 */
public interface LocalFailure {}
