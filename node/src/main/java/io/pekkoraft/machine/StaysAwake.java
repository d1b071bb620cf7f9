package io.pekkoraft.machine;

/** Marks a state machine whose group never sleeps, because its users need the leader's lease. */
public interface StaysAwake {}
