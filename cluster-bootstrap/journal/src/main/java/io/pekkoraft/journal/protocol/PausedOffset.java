package io.pekkoraft.journal.protocol;

import org.jspecify.annotations.Nullable;

/**
 * The value that replaces a projection's stored offset while the projection is paused. The pause
 * therefore survives restarts and moves, and the new revision prevents a running instance from
 * storing an offset. Release 0.3.0 cannot read this value, so it does not run a paused projection
 * either.
 *
 * @param offset null if the projection begins with its first envelope
 */
public record PausedOffset(@Nullable SerializedValue offset) {
  public byte[] encode() {
    FieldOutput out = new FieldOutput(64).putByte(JournalLimits.VERSION);
    SerializedValue.writeOptional(offset, out);
    return out.toBytes();
  }

  public static PausedOffset decode(byte[] bytes) {
    return new PausedOffset(SerializedValue.readOptional(new FieldInput(bytes).expectVersion()));
  }
}
