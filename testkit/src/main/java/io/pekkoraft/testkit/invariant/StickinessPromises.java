package io.pekkoraft.testkit.invariant;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks one member's promises to its leaders. In each reply to a leader, the member promises not
 * to vote for another candidate for some time. The deadlines are on the member's clock, and the
 * promises survive restarts.
 */
final class StickinessPromises {
  private final Map<NodeId, Long> untilNanos = new HashMap<>();

  /**
   * Returns for how long the sender of this reply promises to refuse other candidates, or 0 if the
   * message has no promise.
   */
  static long of(PeerMessage message) {
    return message instanceof HeartbeatReply reply
        ? reply.holdOffNanos()
        : message instanceof AppendReply reply ? reply.holdOffNanos() : 0;
  }

  /**
   * Records the promise in a reply. The promised time begins when the leader's last message
   * arrived.
   */
  void given(NodeId leader, long heardNanos, PeerMessage message) {
    long promised = of(message);
    if (promised > 0) {
      untilNanos.merge(leader, heardNanos + promised, Math::max);
    }
  }

  /** Returns how much longer the member must refuse to vote for this candidate, or 0. */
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
