package io.pekkoraft.journal.protocol;

/**
 * An id with its highest sequence number, or with the number of one of its snapshots.
 *
 * @param isDeleted whether the event with the highest sequence number is deleted
 */
public record ScannedId(String persistenceId, long sequenceNr, boolean isDeleted) {
  public void write(FieldOutput out) {
    out.putText(persistenceId).putLong(sequenceNr).putFlag(isDeleted);
  }

  public static ScannedId read(FieldInput in) {
    return new ScannedId(in.getText(), in.getLong(), in.getFlag());
  }
}
