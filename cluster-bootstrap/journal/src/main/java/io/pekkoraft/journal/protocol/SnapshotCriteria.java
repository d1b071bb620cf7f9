package io.pekkoraft.journal.protocol;

/** Selects snapshots of an entity. All bounds are inclusive. */
public record SnapshotCriteria(
    long minSequenceNr, long maxSequenceNr, long minTimestamp, long maxTimestamp) {

  public static final SnapshotCriteria ALL =
      new SnapshotCriteria(0, Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE);

  /** Selects the snapshot with this sequence number, whatever its timestamp is. */
  public static SnapshotCriteria exactly(long sequenceNr) {
    return new SnapshotCriteria(sequenceNr, sequenceNr, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  public SnapshotCriteria withMaxSequenceNr(long max) {
    return new SnapshotCriteria(minSequenceNr, max, minTimestamp, maxTimestamp);
  }

  /** Returns criteria that also exclude the snapshots below the given sequence number. */
  public SnapshotCriteria notBelow(long sequenceNr) {
    return new SnapshotCriteria(
        Math.max(minSequenceNr, sequenceNr), maxSequenceNr, minTimestamp, maxTimestamp);
  }

  public boolean includesTimestamp(long timestamp) {
    return minTimestamp <= timestamp && timestamp <= maxTimestamp;
  }

  void write(FieldOutput out) {
    out.putLong(minSequenceNr).putLong(maxSequenceNr).putLong(minTimestamp).putLong(maxTimestamp);
  }

  static SnapshotCriteria read(FieldInput in) {
    return new SnapshotCriteria(in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }
}
