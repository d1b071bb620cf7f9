package io.pekkoraft.journal.protocol;

/** A stored event with its {@linkplain Stamps stamp}. */
public record StampedEvent(String persistenceId, long stamp, EntityEvent event) {

  public static StampedEvent read(FieldInput in) {
    return new StampedEvent(in.getText(), in.getLong(), EntityEvent.read(in));
  }
}
