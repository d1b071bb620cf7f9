package io.pekkoraft.journal.protocol;

/**
 * A persistence id with the {@linkplain Stamps stamp} of its first event, even if that event has
 * been deleted.
 */
public record StampedId(String persistenceId, long stamp) {

  public static StampedId read(FieldInput in) {
    return new StampedId(in.getText(), in.getLong());
  }
}
