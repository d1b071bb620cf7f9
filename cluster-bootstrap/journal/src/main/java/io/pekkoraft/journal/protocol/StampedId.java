package io.pekkoraft.journal.protocol;

/** A persistence id with the stamp of its first event. It stays when the events are deleted. */
public record StampedId(String persistenceId, long stamp) {

  public static StampedId read(FieldInput in) {
    return new StampedId(in.getText(), in.getLong());
  }
}
