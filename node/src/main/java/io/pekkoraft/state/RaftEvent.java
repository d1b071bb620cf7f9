package io.pekkoraft.state;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.MemberStart;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/** A change to a member's persistent state, which is applied by {@link NodeState#apply}. */
@InternalApi
public sealed interface RaftEvent {

  /** The member has moved to a newer term, in which it has not voted yet. */
  record TermAdvanced(long term) implements RaftEvent {}

  /** The member has voted in this term. */
  record VoteCast(long term, NodeId candidate) implements RaftEvent {}

  /**
   * Records the longest time for which the member may have promised a leader not to vote for other
   * candidates. After a restart, the member waits at least that long before it votes.
   */
  record StickinessPromised(long nanos) implements RaftEvent {}

  /** The member has learned that it has lost data which it had acknowledged. */
  record ReadmissionNeeded() implements RaftEvent {}

  /** This member or a peer has restarted. The {@link MemberStart} identifies the new run. */
  record StartKnown(MemberStart start) implements RaftEvent {}

  /** Entries were appended at the end of the log. */
  record EntriesAppended(List<LogEntry> entries) implements RaftEvent {}

  /** All entries from this index on conflicted with the leader's and were removed (Raft 5.3). */
  record LogTruncated(long fromIndex) implements RaftEvent {}

  /**
   * A received snapshot has replaced the whole log (Raft 7). This happens only if the log lacks the
   * snapshot's last entry.
   */
  record SnapshotInstalled(SnapshotDescriptor snapshot) implements RaftEvent {}

  /**
   * The local state machine wrote a snapshot, and the entries before {@code firstIndex} were
   * dropped.
   */
  record LogCompacted(SnapshotDescriptor snapshot, long firstIndex) implements RaftEvent {}
}
