package io.pekkoraft.codec;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.Resignation;

/**
 * Translates between the messages that the Raft roles use and the messages that are sent on the
 * wire. The two differ only for a {@link Resignation}, which is sent as a {@link ReadIndexReply}
 * with round 0. No read uses that round, so a member that runs release 0.3.0, which has no
 * resignations, ignores the message.
 *
 * <p>The flight recorder and the test kit also show the wire form, because programs written for
 * earlier releases expect that form.
 */
public final class WireForms {
  private WireForms() {}

  public static PeerMessage toWire(PeerMessage message) {
    return message instanceof Resignation ? new ReadIndexReply(message.term(), 0, 0) : message;
  }

  public static Envelope toWire(Envelope envelope) {
    return envelope.message() instanceof Resignation
        ? new Envelope(envelope.header(), toWire(envelope.message()))
        : envelope;
  }

  public static Envelope fromWire(Envelope envelope) {
    return envelope.message() instanceof ReadIndexReply reply
            && reply.round() == 0
            && reply.index() == 0
        ? new Envelope(envelope.header(), new Resignation(reply.term()))
        : envelope;
  }
}
