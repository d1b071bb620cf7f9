package io.pekkoraft.role;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.apply.ResultCheck;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.leadership.LeaderStickiness;
import io.pekkoraft.role.read.Reads;
import io.pekkoraft.role.snapshot.LogCompaction;
import org.jspecify.annotations.Nullable;

/**
 * Sends the replies of a {@link Follower} to its leader. The replies report how far the follower's
 * log matches the leader's, how long the follower will refuse to vote for others, how many entries
 * it has applied, and whether readers wait for more.
 */
final class FollowerReplies {
  private final NodeContext node;
  private final LeaderStickiness stickiness;
  private final Applying applying;
  private final ResultCheck results;
  private final LogCompaction compaction;
  private final Reads reads;

  /** The latest reply that accepted entries, or null if there was none. */
  private @Nullable AppendReply accepted;

  FollowerReplies(Subsystems subsystems) {
    this.node = subsystems.node;
    this.stickiness = subsystems.stickiness;
    this.applying = subsystems.applying;
    this.results = subsystems.results;
    this.compaction = subsystems.compaction;
    this.reads = subsystems.reads;
  }

  /**
   * Replies to an append. A successful reply is sent only once the entries are durable.
   *
   * @param index the index of the last entry that matches the leader's log; for a refusal, the
   *     index at which the leader should look for a match next
   * @param conflictTerm for a refusal, the term of this follower's entry at that index
   */
  void answer(NodeId leader, AppendEntries append, boolean success, long index, long conflictTerm) {
    AppendReply plain =
        new AppendReply(
            node.state().term(),
            append.sentNanos(),
            success,
            append.slice().previous().index(),
            index,
            conflictTerm,
            success ? stickiness.promisedOnceDurableNanos() : stickiness.promisedNanos());
    AppendReply reply = isAwaited(plain) ? plain.awaited() : plain;
    if (success) {
      accepted = reply;
    }
    node.send(leader, reply);
  }

  /**
   * Repeats the latest reply if a reader has begun to wait for its entries since. That is as safe
   * as a message that the network duplicates.
   */
  void reportNewReaders(NodeId leader) {
    AppendReply reply = accepted;
    if (reply != null
        && reply.term() == node.state().term()
        && !reply.isAwaited()
        && isAwaited(reply)) {
      accepted = reply.awaited();
      node.send(leader, accepted);
    }
  }

  private boolean isAwaited(AppendReply reply) {
    long commitIndex = node.state().commitIndex();
    return reply.success() && reply.index() > commitIndex && reads.awaitEntriesAfter(commitIndex);
  }

  /**
   * Answers a heartbeat at once, without waiting for the disk.
   *
   * @param matched the last index at which this log is known to match the leader's
   */
  void answer(Header header, Heartbeat heartbeat, long matched) {
    ResultCheck.Report report = results.report(applying.appliedIndex());
    node.send(
        header.from(),
        new HeartbeatReply(
            node.state().term(),
            heartbeat.sentNanos(),
            durablyMatched(matched),
            matched,
            stickiness.promisedNanos(),
            applying.appliedIndex(),
            applying.awaitsStateAt(),
            node.isWitness() ? 0 : compaction.reportedStateIndex(), // a witness stores no commands
            node.monotonicNanos(),
            node.version(),
            report.hash(),
            report.index()),
        header.timeOfDayMicros() != Header.NO_TIME);
  }

  /**
   * Returns the last matching index that would survive a crash. It is 0 until the current term is
   * on disk, because after a crash the leader of an older term could still replace the entries.
   */
  long durablyMatched(long matched) {
    boolean termDurable = node.durableHardState().term() == node.state().term();
    return termDurable ? Math.min(matched, node.durableIndex()) : 0;
  }
}
