package io.pekkoraft.journal.protocol;

import org.jspecify.annotations.Nullable;

/**
 * The latest revision of a durable state. Its {@linkplain Stamps stamp} is the position of that
 * revision in the journal.
 *
 * @param value null if the state was deleted
 * @param tag the tag, or an empty string. A deleted state keeps its last tag
 * @param timestamp the writer's time of day, in milliseconds since 1970
 */
public record EntityState(
    String persistenceId,
    long stamp,
    long revision,
    @Nullable SerializedValue value,
    String tag,
    long timestamp) {

  public void write(FieldOutput out) {
    out.putText(persistenceId).putLong(stamp).putLong(revision);
    SerializedValue.writeOptional(value, out);
    out.putText(tag).putLong(timestamp);
  }

  public static EntityState read(FieldInput in) {
    return new EntityState(
        in.getText(),
        in.getLong(),
        in.getLong(),
        SerializedValue.readOptional(in),
        in.getText(),
        in.getLong());
  }
}
