package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Progress;
import io.pekkoraft.role.replication.Replication;
import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the target of a leadership transfer, and checks whether that target is ready to take
 * over.
 */
final class Successors {
  private final NodeContext node;
  private final Replication replication;

  Successors(NodeContext node, Replication replication) {
    this.node = node;
    this.replication = replication;
  }

  /**
   * Returns whether the target has the whole log on disk, and both the target and a majority have
   * acknowledged a message with the transfer's id.
   */
  boolean isPrepared(TransferAttempt transfer) {
    Progress target = replication.progress(transfer.target());
    return target != null
        && target.matchIndex() == node.state().log().lastIndex()
        && target.ackedSentNanos() - transfer.sinceNanos() >= 0
        && replication.quorumSentNanos(node.monotonicNanos()) - transfer.sinceNanos() >= 0;
  }

  /**
   * Returns the eligible voter with the highest match index, or null. In a tie, the voter that has
   * acknowledged the most recent message is chosen.
   *
   * @param appliedIndex the minimum index that the voter must have applied
   */
  @Nullable NodeId bestPrepared(long appliedIndex) {
    return bestPrepared(appliedIndex, member -> true);
  }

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

  /** Like {@link #bestPrepared(long)}, but excludes voters that are waiting for a snapshot. */
  @Nullable NodeId bestUndamaged(long appliedIndex) {
    return bestPrepared(
        appliedIndex,
        member -> {
          Progress progress = replication.progress(member);
          return progress != null && progress.delivery() == null;
        });
  }

  /** Explains why the member cannot take over soon, or returns null if it can. */
  @Nullable String whyUnable(NodeId id) {
    Progress progress = replication.progress(id);
    if (progress == null || !node.state().configuration().isStayingVoter(id)) {
      return id + " is not one of the other voters of this group";
    }
    if (progress.isWitness()) {
      return id + " is a witness: it has no commands, and cannot lead";
    }
    if (!replication.resultVote().isTrusted(progress)) {
      return id + " has produced other results than the other members";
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
   * Returns whether a majority of the voters, not counting this leader, could write their votes to
   * disk within an election timeout.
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
