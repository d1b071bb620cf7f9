package io.pekkoraft.journal.protocol;

/**
 * Describes a stored snapshot of an entity.
 *
 * @param blob the number under which the snapshot's parts are stored. It is unique within an epoch
 */
public record SnapshotHeader(long sequenceNr, long timestamp, long blob, int parts) {

  public void write(FieldOutput out) {
    out.putLong(sequenceNr).putLong(timestamp).putLong(blob).putVarint(parts);
  }

  public static SnapshotHeader read(FieldInput in) {
    return new SnapshotHeader(in.getLong(), in.getLong(), in.getLong(), in.getVarint());
  }
}
