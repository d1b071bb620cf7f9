package io.pekkoraft.role.replication;

import static io.pekkoraft.role.Messages.appendAccepted;
import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.STICKY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Applied;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.role.RoleUnderTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a leader with a full log postpones its snapshot while a slow follower still needs the
 * entries that the snapshot would replace.
 */
class SlowFollowerTest {
  private static final int COMMAND = 1000;
  private static final long ROOM = 10 * LogEntry.heapBytes(COMMAND);
  private static final int LAST = 21;

  @ParameterizedTest(name = "other groups limit the log: {0}")
  @ValueSource(booleans = {false, true})
  void the_snapshot_is_postponed_while_the_slow_follower_is_responsive(boolean isShared) {
    RoleUnderTest node =
        new RoleUnderTest(
            RoleUnderTest.settings(16, isShared ? 100 * ROOM : ROOM), 0, "a", "b", "c");
    if (isShared) {
      node.ports.logAllowance = ROOM;
    }
    RoleUnderTest.recovered(node, 1, commands(LAST - 1)).win().persistAll();
    AppendEntries first = node.lastTo(B, AppendEntries.class);
    node.from(
        B,
        appendAccepted(first.term())
            .sentNanos(first.sentNanos())
            .previousIndex(LAST - 1)
            .index(LAST)
            .holdOffNanos(STICKY_NANOS));
    node.beat(1);
    answerHeartbeat(node, C, 5);
    node.beat(1);
    node.deliver(new Applied(LAST));
    assertThat(node.ports.snapshotsAskedFor).isZero();

    for (int i = 0; i < 10; i++) {
      answerHeartbeat(node, B, LAST);
      node.beat(1);
    }
    assertThat(node.ports.snapshotsAskedFor)
        .as("the slow follower delays no snapshot once it is silent")
        .isEqualTo(1);
  }

  private static void answerHeartbeat(RoleUnderTest node, NodeId follower, long last) {
    Heartbeat beat = node.lastTo(follower, Heartbeat.class);
    node.from(
        follower,
        heartbeatReply(beat.term())
            .sentNanos(beat.sentNanos())
            .matchIndex(last)
            .lastIndex(last)
            .holdOffNanos(STICKY_NANOS));
  }

  private static LogEntry[] commands(int count) {
    LogEntry[] log = new LogEntry[count];
    for (int i = 0; i < count; i++) {
      long before = i == 0 ? ChainHash.EMPTY : log[i - 1].hash();
      log[i] = LogEntry.following(before, i + 1, 1, LogEntry.Kind.COMMAND, new byte[COMMAND]);
    }
    return log;
  }
}
