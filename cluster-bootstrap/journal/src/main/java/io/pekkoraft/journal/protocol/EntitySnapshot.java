package io.pekkoraft.journal.protocol;

import org.jspecify.annotations.Nullable;

/** A snapshot of a persistent entity. Its content is the payload and the metadata. */
public record EntitySnapshot(
    long sequenceNr, long timestamp, SerializedValue payload, @Nullable SerializedValue metadata) {

  /** Returns the encoded content, which the client splits into parts for the upload. */
  public byte[] content() {
    FieldOutput out = new FieldOutput(payload.bytes().length + 256).putByte(JournalLimits.VERSION);
    payload.write(out);
    SerializedValue.writeOptional(metadata, out);
    return out.toBytes();
  }

  public static EntitySnapshot of(long sequenceNr, long timestamp, byte[] content) {
    FieldInput in = new FieldInput(content).expectVersion();
    EntitySnapshot snapshot =
        new EntitySnapshot(
            sequenceNr, timestamp, SerializedValue.read(in), SerializedValue.readOptional(in));
    in.expectEnd();
    return snapshot;
  }
}
