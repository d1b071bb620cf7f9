package io.pekkoraft.machine;

/** Marks a state machine whose leader is never moved to spread the leaders. */
public interface KeepsItsLeader {}
