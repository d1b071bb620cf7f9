package io.pekkoraft.journal;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import java.util.function.Predicate;

/** Lets a member appear to its leader as one of release 0.3.0, which knows only version 1. */
public final class FirstVersion {
  private FirstVersion() {}

  /** Returns the message with no newer version in it, if it belongs to one of these groups. */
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
