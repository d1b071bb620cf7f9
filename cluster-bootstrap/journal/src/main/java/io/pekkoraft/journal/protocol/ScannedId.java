package io.pekkoraft.journal.protocol;

/**
 * A persistence id that a query has found in one of the journal's tables.
 *
 * @param sequenceNr the id's highest sequence number, or the sequence number of one of its
 *     snapshots. It is 0 in the answer to {@link PageQuery.IdsIn}
 * @param isDeleted whether the id's last event, or its durable state, is deleted
 */
public record ScannedId(String persistenceId, long sequenceNr, boolean isDeleted) {
  public void write(FieldOutput out) {
    out.putText(persistenceId).putLong(sequenceNr).putFlag(isDeleted);
  }

  public static ScannedId read(FieldInput in) {
    return new ScannedId(in.getText(), in.getLong(), in.getFlag());
  }
}
