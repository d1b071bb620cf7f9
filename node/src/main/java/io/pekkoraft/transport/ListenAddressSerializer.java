package io.pekkoraft.transport;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.codec.FrameSerializer;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;

/** Serializes {@link ListenAddressStatement} as described in {@code docs/internals/format.md}. */
public final class ListenAddressSerializer extends FrameSerializer {

  public ListenAddressSerializer() {
    super(1_746_203_923, "place", 'P', 2, "place");
  }

  @Override
  protected void write(Output output, Object value) {
    if (!(value instanceof ListenAddressStatement statement)) {
      throw notOne(value);
    }
    Fields.writeText(output, "process", statement.process(), Limits.MAX_ADDRESS_BYTES);
    ListenAddress place = statement.place();
    Fields.writeBoolean(output, place != null);
    if (place != null) {
      Frames.write(output, place);
    }
    Fields.writeBoolean(output, statement.question());
  }

  @Override
  protected ListenAddressStatement read(Input input) {
    return new ListenAddressStatement(
        Fields.readText(input, "process", Limits.MAX_ADDRESS_BYTES),
        Fields.readBoolean(input, "listens") ? Frames.readPlace(input) : null,
        Fields.readBoolean(input, "question"));
  }
}
