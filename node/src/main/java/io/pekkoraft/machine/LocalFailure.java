package io.pekkoraft.machine;

/**
 * Marks an exception of a state machine that is caused by the member's own disk, and not by the
 * command. Other members apply that command, so an operator must not be told to skip it.
 */
public interface LocalFailure {}
