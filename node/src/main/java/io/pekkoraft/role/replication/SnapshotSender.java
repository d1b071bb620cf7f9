package io.pekkoraft.role.replication;

import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.snapshot.LogCompaction;
import io.pekkoraft.role.snapshot.Retention;
import io.pekkoraft.state.RaftLog;

/**
 * Chooses how a follower gets a snapshot (Raft 7). A member with a state is {@linkplain FetchOrder
 * told to fetch one}. A witness {@linkplain WitnessSnapshot gets one without the state}.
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

  /** Starts to deliver a snapshot to a follower that needs entries that compaction has dropped. */
  void startSnapshot(Progress progress) {
    SnapshotDescriptor newest = node.state().snapshot();
    Retention retention = compaction.retention();
    SnapshotDelivery delivery =
        progress.isWitness() && newest != null
            ? new WitnessSnapshot(node, retention, clock, progress.follower, newest.withoutState())
            : new FetchOrder(node, retention, replication, progress.follower);
    progress.startSnapshot(delivery);
    delivery.proceed();
  }

  /**
   * Starts to deliver a snapshot to a follower that has the log, but whose state must be replaced,
   * for example because it is damaged. Log replication continues meanwhile.
   */
  void sendState(Progress progress, long index) {
    SnapshotDelivery delivery =
        FetchOrder.ofState(node, compaction.retention(), replication, progress.follower, index);
    progress.startState(delivery);
    delivery.proceed();
  }

  /**
   * Keeps compaction from deleting the entries that lagging followers need. If a follower was sent
   * a snapshot, the entries after that snapshot stay on disk. If any other responsive follower
   * lags, this leader postpones its own next snapshot. The lag in bytes is estimated from the
   * number of entries.
   */
  void trackLaggingFollowers() {
    RaftLog log = node.state().log();
    Retention retention = compaction.retention();
    long nowNanos = node.monotonicNanos();
    double entries = Math.max(1, log.lastIndex() - log.base().index());
    long most = compaction.budget().bytesAfterCompaction();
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
      // A follower that is still restoring its snapshot does not count as caught up, because it
      // will stop accepting entries when its log is full.
      SnapshotDescriptor kept = retention.of(progress.follower);
      boolean isRestoring = kept != null && progress.appliedIndex() < kept.index();
      if (progress.delivery() == null && progress.hasCaughtUp(log.lastIndex()) && !isRestoring) {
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
