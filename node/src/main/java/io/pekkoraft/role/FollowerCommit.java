package io.pekkoraft.role;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.rules.CommitRule;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The two ways in which a {@link Follower} commits differently from the Raft paper. It may commit
 * entries before the leader does, if a {@link FlushNotice} shows that a majority has them on disk.
 * {@link io.pekkoraft.role.replication.FlushNotices} explains why that is safe. It may also delay
 * applying committed entries until the next heartbeat.
 */
final class FollowerCommit {
  private final NodeContext node;
  private final Subsystems subsystems;
  private final Applying applying;
  private final FollowerReplies replies;
  private final Supplier<@Nullable NodeId> currentLeader;

  /** The notice that arrived last. It may be from an earlier term, and then commits nothing. */
  private @Nullable FlushNotice flushNotice;

  FollowerCommit(
      Subsystems subsystems, FollowerReplies replies, Supplier<@Nullable NodeId> currentLeader) {
    this.node = subsystems.node;
    this.subsystems = subsystems;
    this.applying = subsystems.applying;
    this.replies = replies;
    this.currentLeader = currentLeader;
  }

  /**
   * Raises the commit index. In a group whose followers serve readers, the leader sends a heartbeat
   * within one scheduler tick of each commit. In such a group, this follower may delay applying
   * entries that no local request waits for. It applies them together when that heartbeat arrives.
   */
  void afterAppend(long index) {
    if (node.settings().policy().isReadAtFollowers()
        && !mustApplyInStep()
        && !subsystems.requests.forwards().awaitsEntryThrough(index)) {
      applying.commitLazilyTo(index);
    } else {
      applying.commitTo(index);
    }
  }

  /**
   * Handles the leader's notice of how much of its log is on disk. The notice is kept, because it
   * usually arrives before this member's own flush has ended.
   */
  void onFlushNotice(FlushNotice notice) {
    flushNotice = notice;
    commitByNotice();
  }

  /**
   * Commits the entries that are on both the leader's disk and this member's. It commits nothing if
   * a second process uses the node id of this member or of its leader.
   *
   * <p>The matched index starts at 0 with each new leader, and grows as this member accepts that
   * leader's entries or snapshots. {@code durablyMatched} limits it to the entries on disk, and to
   * 0 until the current term is on disk too.
   */
  void commitByNotice() {
    FlushNotice notice = flushNotice;
    if (notice == null || notice.index() <= node.state().commitIndex() || mustApplyInStep()) {
      return;
    }
    NodeId leader = currentLeader.get();
    if (leader != null && !subsystems.peers.doubts(leader)) {
      long durableMatch = replies.durablyMatched(node.contact().matchedIndex());
      applying.commitTo(CommitRule.decideAtFollower(node.state(), notice, durableMatch));
    }
  }

  /**
   * Returns true if this member's state machine has produced different results from the leader's.
   * Such a follower neither commits ahead of the leader nor defers applying, so that it reports the
   * same applied index as the other followers. Only then can their results be compared, which may
   * show that a majority disagrees with the leader.
   */
  private boolean mustApplyInStep() {
    return applying.results().isContradicted();
  }
}
