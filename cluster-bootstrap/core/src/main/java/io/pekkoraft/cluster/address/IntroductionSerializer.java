package io.pekkoraft.cluster.address;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.codec.FrameSerializer;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.log.NodeId;

/** Serializes an {@link Introduction} as a {@link Frame} with magic {@code 'I'} and version 1. */
public final class IntroductionSerializer extends FrameSerializer {

  public IntroductionSerializer() {
    super(1_746_203_919, "introduction", 'I', 1, "introduction");
  }

  @Override
  protected void write(Output output, Object value) {
    if (!(value instanceof Introduction introduction)) {
      throw notOne(value);
    }
    NodeId node = introduction.node();
    Fields.writeName(output, introduction.cluster());
    Fields.writeName(output, node == null ? "" : node.value());
    output.writeLong(introduction.incarnation());
    output.writeLong(introduction.bootId());
    Fields.writeText(output, "address", introduction.address(), Limits.MAX_ADDRESS_BYTES);
    Fields.writeBoolean(output, introduction.question());
  }

  @Override
  protected Introduction read(Input input) {
    String cluster = Fields.readName(input);
    String node = Fields.readName(input);
    return new Introduction(
        cluster,
        node.isEmpty() ? null : NodeId.of(node),
        input.readLong(),
        input.readLong(),
        Fields.readText(input, "address", Limits.MAX_ADDRESS_BYTES),
        Fields.readBoolean(input, "question"));
  }
}
