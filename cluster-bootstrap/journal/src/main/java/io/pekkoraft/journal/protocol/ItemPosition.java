package io.pekkoraft.journal.protocol;

/** Identifies a stored event by its sequence number, or a durable state by its revision. */
public record ItemPosition(String persistenceId, long number, long stamp, long timestamp) {}
