package io.pekkoraft.role.replication;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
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
 * Tells a follower to fetch a snapshot. The order gives the lowest index that the snapshot may
 * have, and lists the members from which it can be fetched.
 *
 * <p>Members that already have a suitable snapshot come first in the list, so that no snapshot is
 * written needlessly. Followers are preferred to the leader, because they are less busy and the
 * leader may change.
 */
final class FetchOrder implements SnapshotDelivery {
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final NodeContext node;
  private final Retention retention;
  private final Replication replication;
  private final NodeId follower;
  private final long begunNanos;
  private long sentNanos;
  private boolean sent;
  private LogPosition last;
  private long stored;

  /**
   * Creates an order for a snapshot that is so recent that the leader still has all log entries
   * after it.
   */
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

  /**
   * Creates an order for a follower that has the log, and needs a snapshot only to replace its
   * state.
   */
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

  /**
   * Sends the order. If this leader is the only known source, it waits briefly first, because a new
   * leader has yet to learn of the followers' snapshots.
   */
  @Override
  public void proceed() {
    List<Progress> others = others();
    long now = node.monotonicNanos();
    if (!others.isEmpty()
        || now - begunNanos >= 2 * node.settings().heartbeatInterval().toNanos()) {
      sent = true;
      sentNanos = now;
      chooseSnapshot(others);
      node.send(follower, new FetchSnapshot(node.state().term(), last, sources(others)));
    }
  }

  /**
   * Keeps the snapshot that the follower is already fetching, provided that the log entries after
   * that snapshot still exist. Otherwise picks a newer snapshot.
   */
  private void chooseSnapshot(List<Progress> others) {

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
   * Asks the other followers to keep the log after the snapshot, because one of them may be the
   * next leader. The follower that fetches the snapshot asks them too. But if that follower has
   * just started, its request may arrive after they have compacted their logs.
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
    if (!sent || node.monotonicNanos() - sentNanos >= node.settings().electionTimeoutNanos()) {
      proceed();
    }
  }

  /**
   * Returns the index of the newest snapshot among the followers, provided that this leader still
   * has the log entries after it. If there is none, returns the index of the leader's own snapshot.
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

  /** Returns the followers that can serve a snapshot, with the newest snapshot first. */
  private List<Progress> others() {
    List<Progress> others = new ArrayList<>();
    for (Progress other : replication.followers()) {
      if (!other.isWitness()
          && other.delivery() == null // otherwise it is waiting for a snapshot itself
          && replication.resultVote().isTrusted(other)
          && replication.snapshotIndex(other.follower) != UNKNOWN) {
        others.add(other);
      }
    }
    others.sort(Comparator.comparingLong((Progress other) -> other.snapshotIndex()).reversed());
    return others;
  }

  /**
   * Lists the followers with a suitable snapshot, then this leader unless it is contradicted, and
   * then the followers that would have to write one.
   */
  private List<Source> sources(List<Progress> others) {
    List<Source> from = new ArrayList<>();
    int have = 0;
    for (Progress other : others) {
      from.add(new Source(other.follower, other.incarnation));
      have += other.snapshotIndex() >= last.index() ? 1 : 0;
    }
    if (!replication.resultVote().isLeaderContradicted()) {
      from.add(have, new Source(node.self(), node.identity().incarnation()));
    }
    return from;
  }
}
