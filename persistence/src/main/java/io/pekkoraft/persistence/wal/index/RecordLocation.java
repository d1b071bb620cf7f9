package io.pekkoraft.persistence.wal.index;

/** Where the record of one event stands: {@code length} bytes at {@code offset} of a segment. */
public record RecordLocation(long sequenceNr, long segment, int offset, int length) {}
