package io.pekkoraft.journal;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import java.util.function.Predicate;

/** Keeps a group in version 1 of its state machine, in which every new group begins. */
public final class FirstVersion {
  private FirstVersion() {}

  /**
   * If the message is a heartbeat reply in one of the given groups, returns a copy that offers at
   * most version 1. Other messages are returned unchanged.
   */
  public static Object offeredBy(Object message, Predicate<String> groups) {
    if (!(message instanceof Envelope envelope
        && envelope.message() instanceof HeartbeatReply reply
        && groups.test(envelope.header().group().group()))) {
      return message;
    }
    return new Envelope(
        envelope.header(),
        new HeartbeatReply(
            reply.term(),
            reply.sentNanos(),
            reply.matchIndex(),
            reply.lastIndex(),
            reply.holdOffNanos(),
            reply.appliedIndex(),
            reply.awaitsStateAt(),
            reply.snapshotIndex(),
            reply.ownNanos(),
            Math.min(1, reply.version()),
            reply.resultHash(),
            reply.differsAt()));
  }
}
