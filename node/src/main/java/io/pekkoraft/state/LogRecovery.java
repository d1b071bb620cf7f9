package io.pekkoraft.state;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.MemberStart;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.BatchFold;
import io.pekkoraft.persistence.RecoveredLog;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Reads from a journal the events that lead to where the node stopped: at most one term, one vote,
 * one snapshot and the entries that are left, whatever was truncated or replaced on the way there.
 */
@InternalApi
public final class LogRecovery {
  private LogRecovery() {}

  /**
   * @return the state that all batches of {@code recovered} led to
   * @throws IllegalStateException if snapshot and entries do not join, or the chain hash is broken:
   *     the log is damaged
   */
  public static NodeState recover(RecoveredLog recovered) {
    NodeState state = new NodeState(recovered.founded().configuration());
    List<LogBatch> batches = recovered.batches();
    if (!batches.isEmpty()) {
      restate(state, batches.get(batches.size() - 1).hardState());
    }
    SnapshotDescriptor snapshot = recovered.newestSnapshot();
    if (snapshot != null) {
      state.apply(new RaftEvent.SnapshotInstalled(snapshot));
    }
    for (List<LogEntry> entries : BatchFold.of(batches).runsFrom(state.log().firstIndex())) {
      check(state.log(), entries);
      state.apply(new RaftEvent.EntriesAppended(entries));
    }
    return state;
  }

  private static void restate(NodeState state, HardState hardState) {
    if (hardState.term() > 0) {
      state.apply(new RaftEvent.TermAdvanced(hardState.term()));
    }
    NodeId votedFor = hardState.votedFor();
    if (votedFor != null) {
      state.apply(new RaftEvent.VoteCast(hardState.term(), votedFor));
    }
    if (hardState.holdOffNanos() > 0) {
      state.apply(new RaftEvent.StickinessPromised(hardState.holdOffNanos()));
    }
    if (hardState.needsReadmission()) {
      state.apply(new RaftEvent.ReadmissionNeeded());
    }
    for (MemberStart start : hardState.starts()) {
      state.apply(new RaftEvent.StartKnown(start));
    }
  }

  /** That an entry's hash is that of its content was seen to when it was read. */
  private static void check(RaftLog log, List<LogEntry> entries) {
    long index = log.lastIndex();
    long hash = log.lastHash();
    for (LogEntry entry : entries) {
      if (entry.index() != index + 1) {
        throw new IllegalStateException(
            "the log has a hole: entry "
                + entry.index()
                + " follows "
                + index
                + "; this member needs readmission");
      }
      if (entry.previousHash() != hash) {
        throw new IllegalStateException(
            "the log is damaged: entry "
                + entry
                + " does not continue the chain hash of the one before; this member needs"
                + " readmission");
      }
      index = entry.index();
      hash = entry.hash();
    }
  }
}
