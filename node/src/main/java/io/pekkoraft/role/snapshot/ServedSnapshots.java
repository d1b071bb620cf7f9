package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.NodeCommand.SnapshotPartRead;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.SnapshotWay;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves the snapshots that peers fetch from this member, in any role. Each snapshot and the log
 * after it are retained until the peer has caught up. A contradicted member serves none, and ends
 * the transfers that it has begun.
 */
public final class ServedSnapshots {

  private record Given(SnapshotDescriptor snapshot, long sinceNanos) {}

  private final NodeContext node;
  private final LogCompaction compaction;
  private final StallDetector stalls;
  private final Map<NodeId, Given> given = new TreeMap<>();

  public ServedSnapshots(NodeContext node, LogCompaction compaction, StallDetector stalls) {
    this.node = node;
    this.compaction = compaction;
    this.stalls = stalls;
  }

  public void wanted(NodeId member, SnapshotWanted wanted) {
    SnapshotDescriptor asked = wanted.snapshot();
    SnapshotDescriptor snapshot = asked == null ? choose(member, wanted.index()) : asked;
    if (snapshot == null) {
      node.send(member, notYet());
      return;
    }
    compaction.retention().needs(member, snapshot);
    if (wanted.maxBytes() > 0 && compaction.mayGiveState()) {
      Given before = given.get(member);
      if (before == null || !before.snapshot().equals(snapshot)) {
        given.put(member, new Given(snapshot, node.monotonicNanos()));
      }
      int most = Math.min(wanted.maxBytes(), node.settings().snapshotPartBytes());
      compaction.readPart(member, snapshot, wanted.offset(), most);
    }
  }

  private SnapshotPart notYet() {
    long term = node.state().term();
    SnapshotDescriptor coming = compaction.exporting();
    return coming == null || !compaction.mayGiveState() || stalls.diskHangs()
        ? SnapshotPart.none(term)
        : SnapshotPart.writing(term, coming, compaction.capturedBytesWritten());
  }

  /**
   * Chooses the snapshot to send, and prefers the one that the member has begun to fetch. Returns
   * null if no suitable snapshot exists yet.
   */
  private @Nullable SnapshotDescriptor choose(NodeId member, long index) {
    Given before = given.get(member);
    if (before != null
        && compaction.mayGiveState()
        && before.snapshot().index() >= index
        && before.snapshot().equals(compaction.retention().of(member))) {
      return before.snapshot();
    }
    return node.isWitness() ? null : compaction.reaching(index);
  }

  /**
   * Called when a part of a snapshot has been read from disk for a peer. Sends the part if the peer
   * is still fetching that snapshot.
   */
  public void read(SnapshotPartRead read) {
    boolean isUnreadable = read.bytes().length() == 0 && read.offset() < read.snapshot().length();
    if (isUnreadable) {
      compaction.unreadable(read.snapshot());
    }
    Given present = given.get(read.follower());
    if (present == null
        || !present.snapshot().equals(read.snapshot())
        || !compaction.mayGiveState()) {
      return;
    }
    node.send(
        read.follower(),
        new SnapshotPart(node.state().term(), read.snapshot(), read.offset(), read.bytes()));
    long length = read.snapshot().length();
    if (isUnreadable) {
      given.remove(read.follower());
    } else if (read.bytes().length() > 0 && read.offset() + read.bytes().length() == length) {
      node.observer()
          .snapshotMoved(SnapshotWay.SENT, length, node.monotonicNanos() - present.sinceNanos());
    }
  }
}
