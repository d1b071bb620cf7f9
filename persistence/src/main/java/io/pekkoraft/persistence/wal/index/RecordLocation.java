package io.pekkoraft.persistence.wal.index;

/** The location of an event's record: {@code length} bytes at {@code offset} of a segment. */
public record RecordLocation(long sequenceNr, long segment, int offset, int length) {}
