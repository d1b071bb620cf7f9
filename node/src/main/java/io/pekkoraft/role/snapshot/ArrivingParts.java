package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.role.context.NodePorts;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The parts of snapshots that are being stored here. Several are on their way at once, perhaps of
 * two leaders one after the other, and each answer has to name its own.
 */
public final class ArrivingParts {

  /**
   * Which part it was.
   *
   * @param term of the leader that sent it
   * @param sentNanos that leader's clock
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
   * One that was fetched: its leader is told how far that is.
   *
   * @param term of the leader that was heard last
   * @param sentNanos what it said last, by its clock
   */
  void store(SnapshotDescriptor snapshot, long offset, Bytes bytes, long term, long sentNanos) {
    stored.addLast(new Sent(term, sentNanos));
    ports.storeSnapshotPart(snapshot, offset, bytes);
  }

  /** One was stored: the first of those that wait; null if none does. */
  @Nullable Sent stored() {
    return stored.pollFirst();
  }
}
