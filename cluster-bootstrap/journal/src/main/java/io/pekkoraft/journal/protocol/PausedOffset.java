package io.pekkoraft.journal.protocol;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The value that replaces a projection's stored offset while the projection is paused. Because the
 * value is stored, the projection stays paused when it restarts or moves to another node. Storing
 * this value also raises the revision of the offset's durable state, which prevents a running
 * instance from storing another offset.
 *
 * @param offset the offset to resume from, or null if the projection begins with its first envelope
 */
public record PausedOffset(@Nullable SerializedValue offset) {
  /** How long after a check of its stored offset an instance may begin to handle envelopes. */
  public static final Duration NOTICED_WITHIN = Duration.ofMillis(500);

  public byte[] encode() {
    FieldOutput out = new FieldOutput(64).putByte(JournalLimits.VERSION);
    SerializedValue.writeOptional(offset, out);
    return out.toBytes();
  }

  public static PausedOffset decode(byte[] bytes) {
    return new PausedOffset(SerializedValue.readOptional(new FieldInput(bytes).expectVersion()));
  }
}
