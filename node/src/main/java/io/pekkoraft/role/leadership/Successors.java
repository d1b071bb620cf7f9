package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Progress;
import io.pekkoraft.role.replication.Replication;
import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Who could lead in this leader's place, and how soon. */
final class Successors {
  private final NodeContext node;
  private final Replication replication;

  Successors(NodeContext node, Replication replication) {
    this.node = node;
    this.replication = replication;
  }

  /**
   * Whether the target has all of the log on its disk, and it and a majority have acknowledged a
   * message that names the transfer.
   */
  boolean isPrepared(TransferAttempt transfer) {
    Progress target = replication.progress(transfer.target());
    return target != null
        && target.matchIndex() == node.state().log().lastIndex()
        && target.ackedSentNanos() - transfer.sinceNanos() >= 0
        && replication.quorumSentNanos(node.monotonicNanos()) - transfer.sinceNanos() >= 0;
  }

  /**
   * The voter that has most of the log, and of those the one heard most recently; or null.
   *
   * @param appliedIndex its state machine is at least so far
   */
  @Nullable NodeId bestPrepared(long appliedIndex) {
    return bestPrepared(appliedIndex, member -> true);
  }

  /**
   * @param among only these
   */
  @Nullable NodeId bestPrepared(long appliedIndex, Predicate<NodeId> among) {
    return replication.followers().stream()
        .filter(progress -> among.test(progress.follower))
        .filter(progress -> whyUnable(progress.follower) == null)
        .filter(progress -> progress.appliedIndex() >= appliedIndex)
        .max(
            Comparator.comparingLong(Progress::matchIndex)
                .thenComparing(
                    (one, other) -> Long.signum(one.ackedSentNanos() - other.ackedSentNanos())))
        .map(progress -> progress.follower)
        .orElse(null);
  }

  /** Like {@link #bestPrepared(long)}, among those that do not wait for a state themselves. */
  @Nullable NodeId bestUndamaged(long appliedIndex) {
    return bestPrepared(
        appliedIndex,
        member -> {
          Progress progress = replication.progress(member);
          return progress != null && progress.delivery() == null;
        });
  }

  /** Why this member cannot lead soon; null if it can. */
  @Nullable String whyUnable(NodeId id) {
    Progress progress = replication.progress(id);
    if (progress == null || !node.state().configuration().isStayingVoter(id)) {
      return id + " is not one of the other voters of this group";
    }
    if (progress.isWitness()) {
      return id + " is a witness: it has no commands, and cannot lead";
    }
    long quietNanos = progress.quietNanos(node.monotonicNanos());
    if (quietNanos >= node.settings().electionTimeoutNanos()) {
      return id + " has not answered for an election timeout";
    }
    if (progress.mode() == Progress.Mode.SNAPSHOT) {
      return id + " is receiving a snapshot";
    }
    long waitingNanos = progress.waitingNanos(node.monotonicNanos());
    return waitingNanos >= 2 * node.settings().electionTimeoutNanos()
        ? id + "'s disk has not answered for " + waitingNanos / 1_000_000 + " ms"
        : null;
  }

  /**
   * Whether a majority without this member would have its votes on disk before an election is over.
   */
  boolean writeInTime() {
    return node.state().configuration().isMajority(this::writesInTime);
  }

  private boolean writesInTime(NodeId voter) {
    long electionTimeout = node.settings().electionTimeoutNanos();
    long now = node.monotonicNanos();
    Progress progress = replication.progress(voter);
    return progress != null
        && progress.mode() == Progress.Mode.REPLICATE
        && progress.quietNanos(now) < electionTimeout
        && progress.tookNanos() < electionTimeout
        && progress.waitingNanos(now) < electionTimeout;
  }
}
