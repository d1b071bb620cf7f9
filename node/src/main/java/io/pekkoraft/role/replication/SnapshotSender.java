package io.pekkoraft.role.replication;

import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Feature;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.snapshot.LogCompaction;
import io.pekkoraft.role.snapshot.Retention;
import io.pekkoraft.state.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * A leader's side of InstallSnapshot (Raft 7): chooses how a follower gets a snapshot. Usually it
 * is {@linkplain FetchOrder told to fetch one}; a witness, or a member of an older version, is
 * {@linkplain SnapshotTransfer sent one}.
 */
final class SnapshotSender {
  private final NodeContext node;
  private final LogCompaction compaction;
  private final LeaderClock clock;
  private final Replication replication;

  SnapshotSender(
      NodeContext node, LogCompaction compaction, LeaderClock clock, Replication replication) {
    this.node = node;
    this.compaction = compaction;
    this.clock = clock;
    this.replication = replication;
  }

  /** The follower needs entries that the log no longer has. */
  void startSnapshot(Progress progress) {
    SnapshotDescriptor newest = node.state().snapshot();
    SnapshotDescriptor had = compaction.retention().of(progress.follower);
    SnapshotDescriptor begun =
        had != null && had.hasState() && had.index() >= progress.nextIndex() ? had : null;
    SnapshotDelivery delivery =
        progress.isWitness() && newest != null
            ? send(progress, newest.withoutState())
            : fetches(progress)
                ? new FetchOrder(node, compaction.retention(), replication, progress.follower)
                : send(progress, begun == null ? compaction.withState() : begun);
    if (delivery != null) {
      progress.startSnapshot(delivery);
      delivery.proceed();
    }
  }

  /** Whether it fetches a snapshot by itself. */
  private boolean fetches(Progress progress) {
    return node.isUnderstoodBy(progress.follower, Feature.FETCHED_SNAPSHOTS);
  }

  private @Nullable SnapshotDelivery send(
      Progress progress, @Nullable SnapshotDescriptor snapshot) {
    return snapshot == null
        ? null
        : new SnapshotTransfer(node, compaction, clock, progress.follower, snapshot);
  }

  /** The follower has the log, and needs another state: entries go on being sent meanwhile. */
  void sendState(Progress progress, long index) {
    SnapshotDelivery delivery =
        fetches(progress)
            ? FetchOrder.ofState(
                node, compaction.retention(), replication, progress.follower, index)
            : send(progress, compaction.reaching(index));
    if (delivery != null) {
      progress.startState(delivery);
      delivery.proceed();
    }
  }

  /**
   * Looks who needs more of the log than the next snapshot would leave. For one that was sent a
   * snapshot it stays on disk; for others that answer the next snapshot waits. Their share of the
   * log is reckoned from the number of entries.
   */
  void lookWhoCatchesUp() {
    RaftLog log = node.state().log();
    Retention retention = compaction.retention();
    long nowNanos = node.monotonicNanos();
    double entries = Math.max(1, log.lastIndex() - log.base().index());
    long most = compaction.budget().bytesAfterCut();
    boolean catchesUp = false;
    long shared = Math.min(node.state().commitIndex(), node.durableIndex());
    for (Progress progress : replication.followers()) {
      if (!progress.isWitness()) {
        shared = Math.min(shared, progress.matchIndex());
      }
      boolean answers = progress.quietNanos(nowNanos) < node.settings().electionTimeoutNanos();
      double lagBytes =
          (log.retainedBytes() + log.unloadedBytes())
              / entries
              * (log.lastIndex() - progress.matchIndex());
      if (progress.delivery() == null && progress.hasCaughtUp(log.lastIndex())) {
        retention.caughtUp(progress.follower);
      } else if (answers) {
        retention.heard(progress.follower);
      }
      catchesUp |= answers && lagBytes > most && retention.of(progress.follower) == null;
    }
    compaction.followerCatchesUp(catchesUp);
    compaction.absent().allHave(shared);
  }
}
