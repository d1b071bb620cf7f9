package io.pekkoraft.observe;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.SnapshotWay;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Measures the duration of snapshot transfers by watching {@code InstallSnapshot} messages and
 * their replies. Used only by the member's actor.
 */
public final class SnapshotTransferTimer {

  private static final class Transfer {
    final long index;
    final long sinceNanos;
    long throughBytes;
    long bytes;

    Transfer(long index, long sinceNanos) {
      this.index = index;
      this.sinceNanos = sinceNanos;
    }
  }

  private final LongSupplier monotonicNanos;
  private final NodeObserver observer;
  private final Map<NodeId, Transfer> sent = new HashMap<>();
  private final Map<NodeId, Transfer> received = new HashMap<>();

  public SnapshotTransferTimer(LongSupplier monotonicNanos, NodeObserver observer) {
    this.monotonicNanos = monotonicNanos;
    this.observer = observer;
  }

  public void sent(Envelope envelope) {
    track(envelope.header().to(), envelope.message(), sent, received, SnapshotWay.RECEIVED);
  }

  public void heard(Envelope envelope) {
    track(envelope.header().from(), envelope.message(), received, sent, SnapshotWay.SENT);
  }

  private void track(
      NodeId peer,
      PeerMessage message,
      Map<NodeId, Transfer> ofParts,
      Map<NodeId, Transfer> ofAnswers,
      SnapshotWay answered) {
    if (message instanceof InstallSnapshot part && part.snapshot().hasState()) {
      Transfer present = ofParts.get(peer);
      if (present == null || present.index != part.snapshot().index()) {
        present = new Transfer(part.snapshot().index(), monotonicNanos.getAsLong());
        ofParts.put(peer, present);
      }
      present.bytes = part.snapshot().length();
      present.throughBytes = Math.max(present.throughBytes, part.offset() + part.bytes().length());
    } else if (message instanceof InstallSnapshotReply reply && reply.done()) {
      Transfer ended = ofAnswers.remove(peer);
      if (ended != null // a follower that needs no snapshot replies "done" early
          && ended.index == reply.snapshotIndex()
          && ended.throughBytes >= ended.bytes) {
        observer.snapshotMoved(
            answered, ended.bytes, monotonicNanos.getAsLong() - ended.sinceNanos);
      }
    }
  }
}
