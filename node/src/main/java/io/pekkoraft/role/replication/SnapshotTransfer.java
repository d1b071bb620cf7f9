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
 * Sends a snapshot to a follower that does not {@linkplain FetchOrder fetch} it. The parts are sent
 * in order, and pipelined.
 */
final class SnapshotTransfer implements SnapshotDelivery {
  private static final long NOTHING = -1;
  private static final Bytes NO_BYTES = new Bytes(new byte[0]);

  /**
   * An unacknowledged part is resent after one election timeout, then after two, and then after
   * four.
   */
  private static final int MAX_DOUBLINGS = 2;

  private record Part(long sentNanos, long end) {}

  private final NodeContext node;
  private final LogCompaction compaction;
  private final LeaderClock clock;
  private final NodeId follower;
  private final PartWindow window;
  private final Deque<Part> inFlight = new ArrayDeque<>();
  private SnapshotDescriptor snapshot;
  private long readingFrom = NOTHING;
  private long next;
  private long answered;
  private long lastSentNanos;
  private long progressedNanos;
  private int retries;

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
    this.progressedNanos = node.monotonicNanos();
    this.lastSentNanos = progressedNanos - 1;
    compaction.retention().needs(follower, snapshot);
  }

  @Override
  public long leftBytes() {
    return snapshot.length() - answered;
  }

  /**
   * Reads the next part, unless too many bytes are unacknowledged (see {@link PartWindow}). At most
   * one read is pending at a time, so parts are sent in order.
   */
  @Override
  public void proceed() {
    boolean fits = inFlight.isEmpty() || window.fits(next - answered);
    boolean more = next < snapshot.length() || inFlight.isEmpty();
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
    progressedNanos = node.monotonicNanos();
    if (snapshot.hasState() && !compaction.mayGiveState()) {
      return; // repeatLost tries again
    }
    if (read.bytes().length() == 0 && snapshot.length() > 0) {
      replace();
      return;
    }
    lastSentNanos = clock.stampAfter(lastSentNanos);
    next = read.offset() + read.bytes().length();
    inFlight.addLast(new Part(lastSentNanos, next));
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
   * Switches to the newest snapshot, because the current file cannot be read. If the current
   * snapshot is already the newest, the read is retried later.
   */
  private void replace() {
    SnapshotDescriptor newest = compaction.withState();
    resumeAt(0);
    if (newest != null && !newest.equals(snapshot)) {
      snapshot = newest;
      compaction.retention().needs(follower, newest);
      proceed();
    }
  }

  private void resumeAt(long offset) {
    inFlight.clear();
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
      resumeAt(reply.nextOffset()); // an earlier part or the partial file was lost
    } else if (reply.nextOffset() > answered) {
      answered = reply.nextOffset();
      next = Math.max(next, answered);
    } else {
      return;
    }
    progressedNanos = node.monotonicNanos();
    retries = 0;
    if (part != null) {
      window.answered(progressedNanos - part.sentNanos(), part.sentNanos());
    }
    proceed();
  }

  /**
   * Removes and returns the part that was sent at this time, or null if it is not in flight. Drops
   * all earlier parts.
   */
  private @Nullable Part take(long sentNanos) {
    while (!inFlight.isEmpty() && inFlight.getFirst().sentNanos() - sentNanos < 0) {
      inFlight.removeFirst();
    }
    return inFlight.isEmpty() || inFlight.getFirst().sentNanos() != sentNanos
        ? null
        : inFlight.removeFirst();
  }

  /** Resends with exponential backoff, because frequent retries would make a slow link slower. */
  @Override
  public void repeatLost() {
    long patienceNanos = node.settings().electionTimeoutNanos() << Math.min(retries, MAX_DOUBLINGS);
    if (readingFrom == NOTHING && node.monotonicNanos() - progressedNanos >= patienceNanos) {
      progressedNanos = node.monotonicNanos();
      retries++;
      window.lost();
      resumeAt(answered);
      proceed();
    }
  }
}
