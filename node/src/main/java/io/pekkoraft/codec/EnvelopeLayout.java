package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.Serializer;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.Resignation;

/**
 * Serializes an envelope as its header, the message's type id, and the message's fields.
 *
 * <p>A {@link Resignation} has no type id. It is sent as a {@link ReadIndexReply} with round 0,
 * which no read uses, because members of 0.6.0 send and expect that form.
 */
final class EnvelopeLayout extends Serializer<Envelope> {
  private final HeaderLayout headers = new HeaderLayout();

  EnvelopeLayout() {
    super(false, true);
  }

  @Override
  public void write(Kryo kryo, Output output, Envelope envelope) {
    headers.write(output, envelope.header());
    PeerMessage message = envelope.message();
    kryo.writeClassAndObject(
        output,
        message instanceof Resignation ? new ReadIndexReply(message.term(), 0, 0) : message);
  }

  @Override
  public Envelope read(Kryo kryo, Input input, Class<? extends Envelope> type) {
    Header header = headers.read(input);
    PeerMessage message = WireTypes.read(kryo, input, PeerMessage.class);
    boolean resigns =
        message instanceof ReadIndexReply reply && reply.round() == 0 && reply.index() == 0;
    return new Envelope(header, resigns ? new Resignation(message.term()) : message);
  }
}
