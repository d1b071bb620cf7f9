package io.pekkoraft.journal.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One event of a persistent entity.
 *
 * @param writer Pekko's {@code writerUuid}
 * @param adapterManifest the manifest of the event adapter, or an empty string
 * @param timestamp milliseconds since 1970. The journal stores it and does not interpret it
 */
public record EntityEvent(
    long sequenceNr,
    String writer,
    String adapterManifest,
    SerializedValue payload,
    @Nullable SerializedValue metadata,
    List<String> tags,
    long timestamp) {

  public EntityEvent {
    JournalLimits.require(
        sequenceNr > 0 && sequenceNr < Long.MAX_VALUE,
        "a sequence number must be positive and below Long.MAX_VALUE");
    tags = List.copyOf(tags);
    for (String tag : tags) {
      JournalLimits.checkName("a tag", tag);
    }
  }

  /** Returns an upper bound on the size of this event in a command, in bytes. */
  public int sizeBound() {
    long characters =
        (long) writer.length() + adapterManifest.length() + payload.manifest().length();
    long bytes = 64L + payload.bytes().length;
    if (metadata != null) {
      characters += metadata.manifest().length();
      bytes += metadata.bytes().length;
    }
    for (String tag : tags) {
      characters += tag.length() + 1;
    }
    return (int) Math.min(1 << 30, bytes + 3 * characters);
  }

  public void write(FieldOutput out) {
    out.putLong(sequenceNr).putText(writer).putText(adapterManifest);
    payload.write(out);
    SerializedValue.writeOptional(metadata, out);
    out.putVarint(tags.size());
    tags.forEach(out::putText);
    out.putLong(timestamp);
  }

  public static EntityEvent read(FieldInput in) {
    return new EntityEvent(
        in.getLong(),
        in.getText(),
        in.getText(),
        SerializedValue.read(in),
        SerializedValue.readOptional(in),
        in.getList(FieldInput::getText),
        in.getLong());
  }
}
