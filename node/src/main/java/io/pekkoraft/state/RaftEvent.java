package io.pekkoraft.state;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.MemberStart;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/** A fact about a node; {@link NodeState#apply} is the only way to change its state. */
@InternalApi
public sealed interface RaftEvent {

  /** A newer term was seen or begun; nobody has this node's vote in it yet. */
  record TermAdvanced(long term) implements RaftEvent {}

  /** The vote of this term was given. */
  record VoteCast(long term, NodeId candidate) implements RaftEvent {}

  /**
   * For so long, at the longest, this member may have promised to vote for nobody else after it
   * heard a leader.
   */
  record StickinessPromised(long nanos) implements RaftEvent {}

  /** This member has learnt that it lost what it had acknowledged. */
  record ReadmissionNeeded() implements RaftEvent {}

  /** A member, this one or another, has restarted. */
  record StartKnown(MemberStart start) implements RaftEvent {}

  /** Entries were appended at the end of the log. */
  record EntriesAppended(List<LogEntry> entries) implements RaftEvent {}

  /** All entries from this index on conflicted with the leader's and were removed (Raft 5.3). */
  record LogTruncated(long fromIndex) implements RaftEvent {}

  /**
   * A leader's snapshot took the place of the whole log (Raft 7). A log that holds the snapshot's
   * last entry needs no installing: it has all that the snapshot covers.
   */
  record SnapshotInstalled(SnapshotDescriptor snapshot) implements RaftEvent {}

  /** The own state machine wrote a snapshot; entries before {@code firstIndex} were dropped. */
  record LogCompacted(SnapshotDescriptor snapshot, long firstIndex) implements RaftEvent {}
}
