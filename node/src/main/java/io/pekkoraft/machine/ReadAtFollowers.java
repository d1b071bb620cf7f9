package io.pekkoraft.machine;

/**
 * Marks a state machine whose readers wait at followers for new entries. The leader of its group
 * tells the followers of a commit soon, and not only with the next entry or regular heartbeat.
 */
public interface ReadAtFollowers {}
