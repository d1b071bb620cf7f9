package io.pekkoraft.role.replication;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.request.Placements;
import io.pekkoraft.rules.CommitRule;
import io.pekkoraft.state.NodeState;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Lets a follower commit the writes that it has forwarded, so that each such write takes one round
 * trip less. After flushing the entries to its own disk, the leader sends that follower a {@link
 * FlushNotice}, and the follower commits the entries that both it and the leader have on disk
 * ({@link CommitRule#decideAtFollower}). Only the journal's partitions send notices ({@code
 * GroupPolicy.commitsAtFollowers}), and a notice is valid only for the boot id that it names.
 *
 * <p><b>No committed entry is lost.</b> An entry is committed once a majority has stored it during
 * the entry's own term (Raft 5.4.2). The proof (5.4.3) does not depend on which member counts the
 * copies, or when. The notice proves that the leader has stored the entry, and the follower checks
 * its own copy and the term. The leader sends the notice only if that follower's acknowledgement
 * would complete a majority, so learners, restarted members and duplicate processes are excluded
 * just as when the leader counts the copies. Notices are sent only while the configuration is
 * committed, so a follower never commits a change of the members in this way. Any later
 * configuration comes after the entries of the notice in the log, so every candidate that uses that
 * configuration has those entries.
 *
 * <p><b>No read is stale.</b> A follower can now confirm a write that is beyond the leader's commit
 * index, but only through a notice. A notice is <em>open</em> until the leader has committed the
 * notice's index. For each open notice, the leader records a time up to which the follower has
 * certainly not used the notice to commit anything. At first, that is the send time of the notice.
 * The time advances to the send time of a later heartbeat if the follower's reply shows no
 * uncommitted entry on its disk, and the follower has not restarted. The leader's commit index
 * covers all writes that were confirmed before the earliest of these times. Every kind of read
 * relies on that time, which {@link #completeUntilNanos} returns. A later leader needs no such
 * record, because it commits an entry of its own before it serves reads.
 *
 * <p>A follower that falls silent or restarts cannot advance the time of its open notice. Only then
 * must a read wait until another follower has stored the entries and the leader has committed them.
 * An application may read the leader's state directly while the leader has its lease. Such a read
 * would ignore open notices, so an application's own groups send none.
 */
public final class FlushNotices {
  private static final class OpenNotice {
    final NodeId follower;
    final long bootId;
    final long index;

    /**
     * Until this time on the leader's clock, the follower had not used the notice to commit more
     * than the leader.
     */
    long unusedUntilNanos;

    OpenNotice(NodeId follower, long bootId, long index, long sentNanos) {
      this.follower = follower;
      this.bootId = bootId;
      this.index = index;
      this.unusedUntilNanos = sentNanos;
    }
  }

  private final NodeContext node;
  private final Placements placements;
  private final LeaderClock clock;
  private final Replication replication;

  /**
   * The open notices, in the order of their indexes. Each notice is for a different uncommitted
   * entry.
   */
  private final Deque<OpenNotice> open = new ArrayDeque<>();

  FlushNotices(
      NodeContext node, Placements placements, LeaderClock clock, Replication replication) {
    this.node = node;
    this.placements = placements;
    this.clock = clock;
    this.replication = replication;
  }

  /** Notifies the followers that wait for an entry which the leader has just flushed. */
  public void send() {
    NodeState state = node.state();
    if (!node.settings().policy().commitsAtFollowers() || !state.isConfigurationCommitted()) {
      return;
    }
    long known = highestPossibleCommit();
    long flushed = node.durableIndex();
    for (Progress progress : replication.followers()) {
      NodeId to = progress.follower;
      if (placements.hasAny(to, known, flushed) && mayCommit(to)) {
        open.addLast(new OpenNotice(to, node.bootIdOf(to), flushed, clock.stamp()));
        node.send(to, new FlushNotice(state.term(), flushed));
      }
    }
  }

  private boolean mayCommit(NodeId follower) {
    boolean isCounted = replication.durableMatch(follower) > 0;
    boolean completesMajority =
        node.state()
            .configuration()
            .isMajority(id -> id.equals(follower) || id.equals(node.self()));
    return isCounted && completesMajority && node.isUnderstoodBy(follower, Feature.FOLLOWER_COMMIT);
  }

  /** Called after the leader has counted the reply towards its commit index. */
  public void onHeartbeatReply(NodeId from, HeartbeatReply reply) {
    // A match index of 0 proves nothing. A follower reports 0 while it stores a snapshot, even if
    // it has committed entries before.
    if (reply.matchIndex() == 0 || reply.matchIndex() > node.state().commitIndex()) {
      return;
    }
    for (OpenNotice notice : stillOpen()) {
      if (notice.follower.equals(from) && notice.bootId == node.bootIdOf(from)) {
        notice.unusedUntilNanos = LeaderClock.later(notice.unusedUntilNanos, reply.sentNanos());
      }
    }
  }

  /** Returns whether a follower may have committed more than this leader. */
  public boolean isAnyOpen() {
    return !stillOpen().isEmpty();
  }

  /** Returns the highest index that any member may have committed under this leader. */
  public long highestPossibleCommit() {
    return isAnyOpen() ? open.getLast().index : node.state().commitIndex();
  }

  /**
   * Returns the latest time for which the leader's commit index is known to be complete. The index
   * covers every entry that any member had committed by that time. The result is valid once an
   * entry of this term is committed.
   */
  public long completeUntilNanos() {
    long until = replication.ledUntilNanos();
    for (OpenNotice notice : stillOpen()) {
      if (notice.unusedUntilNanos - until < 0) {
        until = notice.unusedUntilNanos;
      }
    }
    return until;
  }

  private Deque<OpenNotice> stillOpen() {
    while (!open.isEmpty() && open.getFirst().index <= node.state().commitIndex()) {
      open.removeFirst();
    }
    return open;
  }
}
