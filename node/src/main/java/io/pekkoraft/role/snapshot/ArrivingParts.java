package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.role.context.NodePorts;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the snapshot parts that are being written to disk, so that each reply can name the message
 * that it acknowledges. This member sends the leader one reply after each write. Several writes can
 * be pending, even with parts from different leaders.
 */
public final class ArrivingParts {

  /**
   * Identifies the message that carried a part.
   *
   * @param term the term of the sending leader
   * @param sentNanos the send time, on that leader's clock
   */
  record Sent(long term, long sentNanos) {}

  private final NodePorts ports;
  private final Deque<Sent> stored = new ArrayDeque<>();

  public ArrivingParts(NodePorts ports) {
    this.ports = ports;
  }

  void store(InstallSnapshot part) {
    store(part.snapshot(), part.offset(), part.bytes(), part.term(), part.sentNanos());
  }

  /**
   * Stores a part, and remembers which message of the leader the reply will refer to. If the part
   * was fetched rather than sent by the leader, the caller passes the leader's latest message.
   *
   * @param term the term of the leader's message
   * @param sentNanos the send time of the leader's message, on the leader's clock
   */
  void store(SnapshotDescriptor snapshot, long offset, Bytes bytes, long term, long sentNanos) {
    stored.addLast(new Sent(term, sentNanos));
    ports.storeSnapshotPart(snapshot, offset, bytes);
  }

  /**
   * Called when a write has completed. Removes and returns the message of the oldest pending part,
   * or null if no part is pending.
   */
  @Nullable Sent stored() {
    return stored.pollFirst();
  }
}
