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
 * Rebuilds a member's state from its stored batches. Only their net result is applied: the last
 * term and vote, the newest snapshot, and the entries that were not truncated or replaced.
 */
@InternalApi
public final class LogRecovery {
  private LogRecovery() {}

  /**
   * @return the state after all batches of {@code recovered}
   * @throws IllegalStateException if the log has a gap, or its hash chain is broken
   */
  public static NodeState recover(RecoveredLog recovered) {
    NodeState state = new NodeState(recovered.founded().configuration());
    List<LogBatch> batches = recovered.batches();
    if (!batches.isEmpty()) {
      restoreHardState(state, batches.get(batches.size() - 1).hardState());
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

  private static void restoreHardState(NodeState state, HardState hardState) {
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

  /**
   * Checks that the entries continue the log. Each entry's own hash was verified when it was read.
   */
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
