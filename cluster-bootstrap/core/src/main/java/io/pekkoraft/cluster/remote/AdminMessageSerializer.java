package io.pekkoraft.cluster.remote;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.codec.FrameSerializer;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.transport.Transport;

/**
 * Serializes an {@link AdminMessage} as a {@link Frame} with magic {@code 'O'}. The frame version
 * is always 1.
 */
public final class AdminMessageSerializer extends FrameSerializer {
  private static final String VERSION = "version";
  private static final int MAX_VERSION = 1 << 20;

  public AdminMessageSerializer() {
    super(1_746_203_927, "question", 'O', 1, "question or answer");
  }

  @Override
  protected void write(Output output, Object value) {
    if (!(value instanceof AdminMessage sent)) {
      throw notOne(value);
    }
    Fields.writeText(output, "address", sent.process(), Limits.MAX_ADDRESS_BYTES);
    output.writeLong(sent.number());
    Fields.writeCount(output, VERSION, sent.version(), MAX_VERSION);
    Fields.writeBoolean(output, sent.isAnswer());
    Fields.writeBytes(output, "content", sent.content().array(), Transport.MAX_BYTES);
  }

  @Override
  protected AdminMessage read(Input input) {
    return new AdminMessage(
        Fields.readText(input, "address", Limits.MAX_ADDRESS_BYTES),
        input.readLong(),
        Fields.readCount(input, VERSION, MAX_VERSION, 0),
        Fields.readBoolean(input, "answer"),
        new Bytes(Fields.readBytes(input, "content", Transport.MAX_BYTES)));
  }
}
