package io.pekkoraft.journal.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Is stored in place of a projection's offset while that is paused. So a pause outlasts restarts
 * and moves, and its revision keeps a running instance from storing an offset. Release 0.3.0 cannot
 * read it, and so does not run the projection either.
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
