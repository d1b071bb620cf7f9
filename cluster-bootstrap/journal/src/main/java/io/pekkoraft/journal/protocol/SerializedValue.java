package io.pekkoraft.journal.protocol;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An object as Pekko's serialization wrote it. The array is not copied, so do not change it. */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the content
public record SerializedValue(int serializerId, String manifest, byte[] bytes) {

  void write(FieldOutput out) {
    out.putVarint(serializerId).putText(manifest).putBytes(bytes);
  }

  static SerializedValue read(FieldInput in) {
    return new SerializedValue(in.getVarint(), in.getText(), in.getBytes());
  }

  static void writeOptional(@Nullable SerializedValue value, FieldOutput out) {
    out.putFlag(value != null);
    if (value != null) {
      value.write(out);
    }
  }

  static @Nullable SerializedValue readOptional(FieldInput in) {
    return in.getFlag() ? read(in) : null;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SerializedValue that
        && serializerId == that.serializerId
        && manifest.equals(that.manifest)
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Objects.hash(serializerId, manifest, Arrays.hashCode(bytes));
  }

  @Override
  public String toString() {
    return "SerializedValue[" + serializerId + ", " + manifest + ", " + bytes.length + " B]";
  }
}
