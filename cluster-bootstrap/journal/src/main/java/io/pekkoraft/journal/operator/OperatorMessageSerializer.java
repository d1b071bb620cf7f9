package io.pekkoraft.journal.operator;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.codec.FrameSerializer;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.transport.Transport;

/** Writes an {@link OperatorMessage} as a frame whose magic byte is {@code 'j'}. */
public final class OperatorMessageSerializer extends FrameSerializer {
  /**
   * The maximum size of a message's encoded content. It leaves room in the frame for the message's
   * other fields.
   */
  private static final int CONTENT_BYTES = Transport.MAX_BYTES - (64 << 10);

  private static final int KIND_BYTES = 32;

  public OperatorMessageSerializer() {
    super(1_746_203_951, "journal", 'j', 1, "request about the journal");
  }

  @Override
  protected void write(Output output, Object value) {
    if (!(value instanceof OperatorMessage message)) {
      throw notOne(value);
    }
    Fields.writeText(output, "address", message.process(), Limits.MAX_ADDRESS_BYTES);
    output.writeLong(message.number());
    Fields.writeText(output, "kind", message.kind().name(), KIND_BYTES);
    Fields.writeBytes(output, "content", message.content().encode(), CONTENT_BYTES);
  }

  @Override
  protected Object read(Input input) {
    return new OperatorMessage(
        Fields.readText(input, "address", Limits.MAX_ADDRESS_BYTES),
        input.readLong(),
        OperatorMessage.Kind.valueOf(Fields.readText(input, "kind", KIND_BYTES)),
        FieldTree.decode(Fields.readBytes(input, "content", CONTENT_BYTES)));
  }
}
