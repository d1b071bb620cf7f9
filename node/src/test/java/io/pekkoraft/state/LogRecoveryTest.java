package io.pekkoraft.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.RecoveredLog;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LogRecoveryTest {
  private static final NodeId A = NodeId.of("a");
  private static final Configuration MEMBERS = new Configuration(List.of(new Member(A, 1, "here")));

  private static LogEntry entry(long previousHash, long index, int content) {
    return LogEntry.following(
        previousHash, index, 1, LogEntry.Kind.COMMAND, new byte[] {(byte) content});
  }

  private static LogBatch batch(long truncateFrom, LogEntry... entries) {
    return new LogBatch(new HardState(1, A), null, truncateFrom, List.of(entries));
  }

  /** Recovers from one batch per entry. */
  private static NodeState recover(LogEntry... entries) {
    return recover(null, Arrays.stream(entries).map(entry -> batch(0, entry)).toList());
  }

  private static NodeState recover(@Nullable SnapshotDescriptor snapshot, List<LogBatch> batches) {
    Founded founded = new Founded(new GroupIdentity("cluster", "group", 1), A, 1, MEMBERS);
    return LogRecovery.recover(new RecoveredLog(founded, snapshot, batches, false));
  }

  @Test
  void a_gap_or_a_broken_hash_chain_fails_the_recovery() {
    LogEntry first = entry(ChainHash.EMPTY, 1, 1);
    LogEntry second = entry(first.hash(), 2, 2);
    assertThat(recover(first, second).log().lastHash()).isEqualTo(second.hash());

    LogEntry otherFirst = entry(ChainHash.EMPTY, 1, 7);
    assertThatThrownBy(() -> recover(otherFirst, second))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("does not continue the chain hash");
    assertThatThrownBy(() -> recover(second))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("has a hole");
  }

  @Test
  void truncated_entries_are_not_checked_against_a_later_snapshot() {
    LogEntry first = entry(ChainHash.EMPTY, 1, 1);
    LogEntry truncated = entry(first.hash(), 2, 2);
    LogEntry afterTruncated = entry(truncated.hash(), 3, 3);
    LogEntry second = entry(first.hash(), 2, 4);
    LogEntry third = entry(second.hash(), 3, 5);
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(second.position(), second.hash(), MEMBERS, "file", 1, "hash");

    NodeState state =
        recover(
            snapshot, List.of(batch(0, first, truncated, afterTruncated), batch(2, second, third)));

    assertThat(state.log().base()).isEqualTo(second.position());
    assertThat(state.log().last()).isEqualTo(third.position());
    assertThat(state.log().lastHash()).isEqualTo(third.hash());
  }
}
