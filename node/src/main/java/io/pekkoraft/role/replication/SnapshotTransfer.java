package io.pekkoraft.role.replication;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand.SnapshotPartRead;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.snapshot.LogCompaction;
import io.pekkoraft.role.snapshot.PartWindow;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot on its way to one follower that does not {@linkplain FetchOrder fetch} it, in parts
 * that are sent in order and ahead of their answers.
 */
final class SnapshotTransfer implements SnapshotDelivery {
  private static final long NOTHING = -1;
  private static final Bytes NO_BYTES = new Bytes(new byte[0]);

  /**
   * A part that is not answered is sent again after an election timeout, then after two, then four.
   */
  private static final int MOST_DOUBLINGS = 2;

  private record Part(long sentNanos, long end) {}

  private final NodeContext node;
  private final LogCompaction compaction;
  private final LeaderClock clock;
  private final NodeId follower;
  private final PartWindow window;
  private final Deque<Part> underWay = new ArrayDeque<>();
  private SnapshotDescriptor snapshot;
  private long readingFrom = NOTHING;
  private long next;
  private long answered;
  private long lastSentNanos;
  private long movedNanos;
  private int repetitions;

  SnapshotTransfer(
      NodeContext node,
      LogCompaction compaction,
      LeaderClock clock,
      NodeId follower,
      SnapshotDescriptor snapshot) {
    this.node = node;
    this.compaction = compaction;
    this.clock = clock;
    this.follower = follower;
    this.snapshot = snapshot;
    this.window = new PartWindow(node);
    this.movedNanos = node.monotonicNanos();
    this.lastSentNanos = movedNanos - 1;
    compaction.retention().needs(follower, snapshot);
  }

  @Override
  public long leftBytes() {
    return snapshot.length() - answered;
  }

  /** Has the next part read, if it may be sent: one at a time, so that they leave in order. */
  @Override
  public void proceed() {
    boolean fits = underWay.isEmpty() || window.fits(next - answered);
    boolean more = next < snapshot.length() || underWay.isEmpty();
    if (readingFrom == NOTHING && more && fits) {
      readingFrom = next;
      if (snapshot.hasState()) {
        compaction.readPart(follower, snapshot, next, window.partBytes());
      } else {
        read(new SnapshotPartRead(follower, snapshot, next, NO_BYTES));
      }
    }
  }

  void read(SnapshotPartRead read) {
    if (!read.snapshot().equals(snapshot) || read.offset() != readingFrom) {
      return;
    }
    readingFrom = NOTHING;
    movedNanos = node.monotonicNanos();
    if (read.bytes().length() == 0 && snapshot.length() > 0) {
      replace();
      return;
    }
    lastSentNanos = clock.stampAfter(lastSentNanos);
    next = read.offset() + read.bytes().length();
    underWay.addLast(new Part(lastSentNanos, next));
    node.send(
        follower,
        new InstallSnapshot(
            node.state().term(),
            snapshot,
            read.offset(),
            read.bytes(),
            lastSentNanos,
            clock.transferId()));
    proceed();
  }

  /**
   * The file cannot be read: the newest takes its place. If it is that, it is tried again later.
   */
  private void replace() {
    SnapshotDescriptor newest = compaction.withState();
    goOnFrom(0);
    if (newest != null && !newest.equals(snapshot)) {
      snapshot = newest;
      compaction.retention().needs(follower, newest);
      proceed();
    }
  }

  private void goOnFrom(long offset) {
    underWay.clear();
    readingFrom = NOTHING;
    next = offset;
    answered = offset;
  }

  @Override
  public void answered(InstallSnapshotReply reply) {
    if (reply.snapshotIndex() != snapshot.index()) {
      return;
    }
    Part part = take(reply.sentNanos());
    if (part != null && reply.nextOffset() < part.end()) {
      goOnFrom(reply.nextOffset()); // one before it was lost, or all that was there
    } else if (reply.nextOffset() > answered) {
      answered = reply.nextOffset();
      next = Math.max(next, answered);
    } else {
      return;
    }
    movedNanos = node.monotonicNanos();
    repetitions = 0;
    if (part != null) {
      window.answered(movedNanos - part.sentNanos(), part.sentNanos());
    }
    proceed();
  }

  /** The part that was sent then, and no longer those before it; null if it is not waited for. */
  private @Nullable Part take(long sentNanos) {
    while (!underWay.isEmpty() && underWay.getFirst().sentNanos() - sentNanos < 0) {
      underWay.removeFirst();
    }
    return underWay.isEmpty() || underWay.getFirst().sentNanos() != sentNanos
        ? null
        : underWay.removeFirst();
  }

  /**
   * If what is sent again is not answered either, it takes longer the next time: it would make a
   * slow link slower.
   */
  @Override
  public void repeatLost() {
    long patienceNanos =
        node.settings().electionTimeoutNanos() << Math.min(repetitions, MOST_DOUBLINGS);
    if (readingFrom == NOTHING && node.monotonicNanos() - movedNanos >= patienceNanos) {
      movedNanos = node.monotonicNanos();
      repetitions++;
      window.lost();
      goOnFrom(answered);
      proceed();
    }
  }
}
