package io.pekkoraft.testkit.invariant;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import java.util.HashMap;
import java.util.Map;

/**
 * Until when a member has told leaders that it votes for nobody else, on its own clock. A restart
 * changes nothing about it.
 */
final class StickinessPromises {
  private final Map<NodeId, Long> untilNanos = new HashMap<>();

  /** What this answer promises, or 0. */
  static long of(PeerMessage message) {
    return message instanceof HeartbeatReply reply
        ? reply.holdOffNanos()
        : message instanceof AppendReply reply ? reply.holdOffNanos() : 0;
  }

  /** An answer leaves for the leader that was heard last, at that time. */
  void given(NodeId leader, long heardNanos, PeerMessage message) {
    long promised = of(message);
    if (promised > 0) {
      untilNanos.merge(leader, heardNanos + promised, Math::max);
    }
  }

  /** How much longer somebody else was promised that this one gets no vote; 0: it may have it. */
  long leftNanos(NodeId asker, long nowNanos) {
    return untilNanos.entrySet().stream()
        .filter(promise -> !promise.getKey().equals(asker))
        .mapToLong(promise -> Math.max(0, promise.getValue() - nowNanos))
        .max()
        .orElse(0);
  }

  void clear() {
    untilNanos.clear();
  }
}
