package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.SlotPool;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a {@link RaftRequestException}, so that the exception keeps its outcome and the reason
 * of a refusal when it is sent to another process in a {@code StatusReply}. The cause and the stack
 * trace are not sent.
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
    byte[] reason = failure.refusal(Object.class).map(one -> values().toBytes(one)).orElse(null);
    if (reason != null) {
      output.writeInt(reason.length);
      output.writeBytes(reason);
    }
  }

  private static Codec<Object> values() {
    return Codec.serialization(
        Adapter.toTyped(Serialization.getCurrentTransportInformation().system()), Object.class);
  }

  /** Returns null if there is no reason, or if this process cannot read it. */
  private static @Nullable Object readRefusal(Input input) {
    if (Fields.remaining(input) < Integer.BYTES) {
      return null;
    }
    try {
      int length = Math.min(input.readInt(), Fields.remaining(input));
      return values().fromBytes(input.readBytes(length));
    } catch (Throwable unreadable) {
      UserCode.rethrowIfFatal(unreadable);
      return null;
    }
  }

  @Override
  protected RaftRequestException read(Input input) {
    String request = Fields.readReason(input);
    Kryo kryo = KRYOS.take();
    try {
      return new RaftRequestException(
          request, WireTypes.read(kryo, input, Outcome.class), readRefusal(input));
    } finally {
      KRYOS.give(kryo);
    }
  }
}
