package io.pekkoraft.observe;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.role.SnapshotWay;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Measures how long snapshots take from one member to another, by what both say of them. Belongs to
 * the member's actor.
 */
public final class SnapshotsUnderWay {

  private static final class UnderWay {
    final long index;
    final long sinceNanos;
    long throughBytes;
    long bytes;

    UnderWay(long index, long sinceNanos) {
      this.index = index;
      this.sinceNanos = sinceNanos;
    }
  }

  private final LongSupplier monotonicNanos;
  private final NodeObserver observer;
  private final Map<NodeId, UnderWay> sent = new HashMap<>();
  private final Map<NodeId, UnderWay> received = new HashMap<>();

  public SnapshotsUnderWay(LongSupplier monotonicNanos, NodeObserver observer) {
    this.monotonicNanos = monotonicNanos;
    this.observer = observer;
  }

  public void sent(Envelope envelope) {
    look(envelope.header().to(), envelope.message(), sent, received, SnapshotWay.RECEIVED);
  }

  public void heard(Envelope envelope) {
    look(envelope.header().from(), envelope.message(), received, sent, SnapshotWay.SENT);
  }

  private void look(
      NodeId peer,
      PeerMessage message,
      Map<NodeId, UnderWay> ofParts,
      Map<NodeId, UnderWay> ofAnswers,
      SnapshotWay answered) {
    if (message instanceof InstallSnapshot part && part.snapshot().hasState()) {
      UnderWay present = ofParts.get(peer);
      if (present == null || present.index != part.snapshot().index()) {
        present = new UnderWay(part.snapshot().index(), monotonicNanos.getAsLong());
        ofParts.put(peer, present);
      }
      present.bytes = part.snapshot().length();
      present.throughBytes = Math.max(present.throughBytes, part.offset() + part.bytes().length());
    } else if (message instanceof InstallSnapshotReply reply && reply.done()) {
      UnderWay ended = ofAnswers.remove(peer);
      if (ended != null // else the follower did not need it
          && ended.index == reply.snapshotIndex()
          && ended.throughBytes >= ended.bytes) {
        observer.snapshotMoved(
            answered, ended.bytes, monotonicNanos.getAsLong() - ended.sinceNanos);
      }
    }
  }
}
