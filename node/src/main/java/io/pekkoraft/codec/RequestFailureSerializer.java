package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.SlotPool;

/**
 * Serializes a {@link RaftRequestException}, so that the exception keeps its outcome when it is
 * sent to another process in a {@code StatusReply}. The cause and the stack trace are not sent.
 */
public final class RequestFailureSerializer extends FrameSerializer {
  private static final SlotPool<Kryo> KRYOS = new SlotPool<>(4, WireTypes::newKryo);

  public RequestFailureSerializer() {
    super(1_746_203_931, "failure", 'E', 1, "failure of a request");
  }

  @Override
  protected void write(Output output, Object value) {
    if (!(value instanceof RaftRequestException failure)) {
      throw notOne(value);
    }
    Fields.writeReason(output, failure.request());
    Kryo kryo = KRYOS.take();
    try {
      kryo.writeClassAndObject(output, failure.outcome());
    } finally {
      KRYOS.give(kryo);
    }
  }

  @Override
  protected RaftRequestException read(Input input) {
    String request = Fields.readReason(input);
    Kryo kryo = KRYOS.take();
    try {
      return new RaftRequestException(request, WireTypes.read(kryo, input, Outcome.class));
    } finally {
      KRYOS.give(kryo);
    }
  }
}
