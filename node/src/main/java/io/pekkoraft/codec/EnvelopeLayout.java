package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.Serializer;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;

/** Serializes an envelope as its header, the message's type id, and the message's fields. */
final class EnvelopeLayout extends Serializer<Envelope> {
  private final HeaderLayout headers = new HeaderLayout();

  EnvelopeLayout() {
    super(false, true);
  }

  @Override
  public void write(Kryo kryo, Output output, Envelope envelope) {
    headers.write(output, envelope.header());
    kryo.writeClassAndObject(output, WireForms.toWire(envelope.message()));
  }

  @Override
  public Envelope read(Kryo kryo, Input input, Class<? extends Envelope> type) {
    return WireForms.fromWire(
        new Envelope(headers.read(input), WireTypes.read(kryo, input, PeerMessage.class)));
  }
}
