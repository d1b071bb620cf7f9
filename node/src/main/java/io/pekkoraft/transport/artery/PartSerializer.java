package io.pekkoraft.transport.artery;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.codec.FrameSerializer;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;

/** Serializes {@link Part} as described in {@code docs/internals/format.md}. */
public final class PartSerializer extends FrameSerializer {

  public PartSerializer() {
    super(1_746_203_925, "part", 'T', 1, "part of a message");
  }

  @Override
  protected void write(Output output, Object value) {
    if (!(value instanceof Part part)) {
      throw notOne(value);
    }
    Fields.writeText(output, "process", part.process(), Limits.MAX_ADDRESS_BYTES);
    output.writeLong(part.message());
    Fields.writeCounter(output, "place", part.place());
    Fields.writeCounter(output, "parts", part.parts());
    Fields.writeBytes(output, "bytes", part.bytes(), Part.MAX_MESSAGE_BYTES);
  }

  @Override
  protected Part read(Input input) {
    String process = Fields.readText(input, "process", Limits.MAX_ADDRESS_BYTES);
    long message = input.readLong();
    long place = Fields.readCounter(input, "place");
    long parts = Fields.readCounter(input, "parts");
    if (place >= parts || parts > IncompleteMessages.MOST_PARTS) {
      throw new IllegalArgumentException("there is no part " + place + " of " + parts);
    }
    return new Part(
        process,
        message,
        (int) place,
        (int) parts,
        Fields.readBytes(input, "bytes", Part.MAX_MESSAGE_BYTES));
  }
}
