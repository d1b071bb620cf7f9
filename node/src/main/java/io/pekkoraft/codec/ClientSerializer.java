package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.SlotPool;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;

/**
 * Serializes a {@link ClientEnvelope} as a {@link Frame} with the magic byte {@code 'K'}. The frame
 * version always stays 1. The envelope has a protocol version of its own. If that is not {@link
 * ClientEnvelope#VERSION}, the message inside the envelope is skipped.
 */
public final class ClientSerializer extends FrameSerializer {
  private static final int MAX_VERSION = 1 << 20;

  private static final SlotPool<Kryo> KRYOS =
      new SlotPool<>(
          Math.max(4, 2 * Runtime.getRuntime().availableProcessors()), WireTypes::newKryo);

  public ClientSerializer() {
    super(1_746_203_929, "client", 'K', 1, "message of or for a client");
  }

  @Override
  protected void write(Output output, Object value) {
    if (!(value instanceof ClientEnvelope envelope)) {
      throw notOne(value);
    }
    Fields.writeText(output, "address", envelope.process(), Limits.MAX_ADDRESS_BYTES);
    output.writeLong(envelope.client());
    Fields.writeBoolean(output, envelope.fromClient());
    Fields.writeCount(output, "version", envelope.version(), MAX_VERSION);
    if (envelope.message() != null) {
      Kryo kryo = KRYOS.take();
      try {
        kryo.writeClassAndObject(output, envelope.message());
      } finally {
        KRYOS.give(kryo);
      }
    }
  }

  @Override
  protected ClientEnvelope read(Input input) {
    String process = Fields.readText(input, "address", Limits.MAX_ADDRESS_BYTES);
    long client = input.readLong();
    boolean fromClient = Fields.readBoolean(input, "from a client");
    int version = Fields.readCount(input, "version", MAX_VERSION, 0);
    if (version != ClientEnvelope.VERSION || Fields.remaining(input) == 0) {
      input.setPosition(input.limit());
      return new ClientEnvelope(process, client, fromClient, version, null);
    }
    Kryo kryo = KRYOS.take();
    try {
      ClientMessage message = WireTypes.read(kryo, input, ClientMessage.class);
      return new ClientEnvelope(process, client, fromClient, version, message);
    } finally {
      KRYOS.give(kryo);
    }
  }
}
