package io.pekkoraft.role.replication;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FetchSnapshot.Source;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.snapshot.Retention;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Tells a follower to fetch a snapshot by itself: how new it has to be, and which members have one.
 *
 * <p>Members that have such a snapshot are asked first, and other followers before this leader:
 * they have more time, and the leader may change. No snapshot is written for this while a member
 * has one.
 */
final class FetchOrder implements SnapshotDelivery {
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final NodeContext node;
  private final Retention retention;
  private final Replication replication;
  private final NodeId follower;
  private final long begunNanos;
  private long saidNanos;
  private boolean said;
  private LogPosition last;
  private long stored;

  /** So new that the leader's log follows it. */
  FetchOrder(NodeContext node, Retention retention, Replication replication, NodeId follower) {
    this(node, retention, replication, follower, LogPosition.ZERO);
  }

  private FetchOrder(
      NodeContext node,
      Retention retention,
      Replication replication,
      NodeId follower,
      LogPosition last) {
    this.node = node;
    this.retention = retention;
    this.replication = replication;
    this.follower = follower;
    this.last = last;
    this.begunNanos = node.monotonicNanos();
  }

  /** For the state machine alone: the follower has the log. */
  static FetchOrder ofState(
      NodeContext node, Retention retention, Replication replication, NodeId follower, long index) {
    return new FetchOrder(node, retention, replication, follower, position(node, index));
  }

  private static LogPosition position(NodeContext node, long index) {
    RaftLog log = node.state().log();
    return log.reaches(index) ? new LogPosition(log.termAt(index), index) : LogPosition.ZERO;
  }

  @Override
  public long leftBytes() {
    SnapshotDescriptor fetched = retention.of(follower);
    return fetched == null ? 0 : Math.max(0, fetched.length() - stored);
  }

  @Override
  public void answered(InstallSnapshotReply reply) {
    stored = reply.nextOffset();
  }

  /** A leader that was just elected does not know yet who has one: it soon will. */
  @Override
  public void proceed() {
    List<Progress> others = others();
    long now = node.monotonicNanos();
    if (!others.isEmpty()
        || now - begunNanos >= 2 * node.settings().heartbeatInterval().toNanos()) {
      said = true;
      saidNanos = now;
      keepWhatFollows(others);
      node.send(follower, new FetchSnapshot(node.state().term(), last, sources(others)));
    }
  }

  /** What it has begun to fetch does, as long as the log above it is there. */
  private void keepWhatFollows(List<Progress> others) {

    SnapshotDescriptor own = node.state().snapshot();
    SnapshotDescriptor begun = retention.of(follower);
    if (begun != null && begun.index() > last.index()) {
      last = begun.position();
    }
    boolean isFollowed = last.index() > 0 && retention.hasLogFrom(last.index() + 1);
    if (own != null && !isFollowed) {
      last = position(node, newest());
      retention.needs(follower, own);
      askToKeep(own, others);
    }
  }

  /**
   * One of them may lead next. The follower asks them too, once it knows its snapshot: a process
   * that has just started may take longer for that than their logs reach back.
   */
  private void askToKeep(SnapshotDescriptor snapshot, List<Progress> others) {
    for (Progress other : others) {
      node.send(
          other.follower,
          new SnapshotWanted(node.state().term(), snapshot.index(), snapshot, 0, 0));
    }
  }

  @Override
  public void repeatLost() {
    if (!said || node.monotonicNanos() - saidNanos >= node.settings().electionTimeoutNanos()) {
      proceed();
    }
  }

  /**
   * Up to where the newest snapshot of another follower goes that this leader's log follows; else
   * its own.
   */
  private long newest() {
    long newest = 0;
    for (Progress other : others()) {
      long its = other.snapshotIndex();
      newest = isFollowed(its) ? Math.max(newest, its) : newest;
    }
    return newest > 0 ? newest : node.state().snapshotIndex();
  }

  private boolean isFollowed(long index) {
    RaftLog log = node.state().log();
    return log.reaches(index)
        && index >= Math.min(log.unloadedIndex(), node.state().snapshotIndex());
  }

  /** The followers that can give one, the newest first. */
  private List<Progress> others() {
    List<Progress> others = new ArrayList<>();
    for (Progress other : replication.followers()) {
      if (!other.isWitness()
          && other.delivery() == null // else it waits for one itself, perhaps from this follower
          && replication.snapshotIndex(other.follower) != UNKNOWN
          && node.isUnderstoodBy(other.follower, Feature.FETCHED_SNAPSHOTS)) {
        others.add(other);
      }
    }
    others.sort(Comparator.comparingLong((Progress other) -> other.snapshotIndex()).reversed());
    return others;
  }

  /** Those that have one already, then this leader, then those that would have to write it. */
  private List<Source> sources(List<Progress> others) {
    List<Source> from = new ArrayList<>();
    int have = 0;
    for (Progress other : others) {
      from.add(new Source(other.follower, other.incarnation));
      have += other.snapshotIndex() >= last.index() ? 1 : 0;
    }
    from.add(have, new Source(node.self(), node.identity().incarnation()));
    return from;
  }
}
