package io.pekkoraft.journal.protocol;

/**
 * A persistence id with the {@linkplain Stamps stamp} of its first event, even if that event has
 * been deleted. In the answer to {@link PageQuery.LastEvent}, the stamp belongs to the event that
 * was found.
 */
public record StampedId(String persistenceId, long stamp) {

  public static StampedId read(FieldInput in) {
    return new StampedId(in.getText(), in.getLong());
  }
}
