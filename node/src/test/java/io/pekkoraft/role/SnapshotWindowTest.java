package io.pekkoraft.role;

import static io.pekkoraft.role.Messages.appendRefused;
import static io.pekkoraft.role.Messages.installSnapshotReply;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.role.replication.ReplicationTest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the congestion window of a snapshot transfer, and the recovery from lost parts. */
class SnapshotWindowTest {
  private static final int PART = 160;
  private static final int MAX_PARTS = 4;
  private static final LogEntry[] LOG = terms(1, 1, 1, 2);
  private static final SnapshotDescriptor SNAPSHOT =
      new SnapshotDescriptor(
          LOG[3].position(),
          LOG[3].hash(),
          RoleUnderTest.configuration("a", "b", "c"),
          "snapshot-4",
          100 * PART,
          "hash-4");

  private final RoleUnderTest leader =
      new RoleUnderTest(
          new NodeSettings(
              Duration.ofMillis(100),
              Duration.ofMillis(1000),
              /* driftBound= */ 0.1,
              /* maxAppendEntries= */ 16,
              /* maxAppendBytes= */ 1024,
              MAX_PARTS,
              /* maxCommandBytes= */ 1024,
              /* maxUncommittedBytes= */ 4096,
              /* retainedLogBytes= */ 4096,
              PART),
          0,
          "a",
          "b",
          "c");

  private final Deque<InstallSnapshot> inFlight = new ArrayDeque<>();

  /** Elects a leader whose log starts after entry 4. The log of follower b ends at entry 1. */
  @BeforeEach
  void lead() {
    leader.features = 0; // so the leader sends the snapshot, instead of having b fetch it
    leader.recover(List.of(new LogBatch(new HardState(2, null), SNAPSHOT, 0, List.of())));
    leader.win().persistAll();
    AppendEntries probe = leader.lastTo(B, AppendEntries.class);
    leader.from(
        B, appendRefused(3).sentNanos(probe.sentNanos()).previousIndex(4).index(1).conflictTerm(1));
  }

  /** Completes all pending disk reads, and returns the offsets of the parts that were sent. */
  private List<Long> parts() {
    leader.forgetSent();
    while (!leader.ports.partsRead.isEmpty()) {
      RecordingPorts.Part part = leader.ports.partsRead.remove(0);
      leader.deliver(
          new NodeCommand.SnapshotPartRead(
              B, part.snapshot(), part.offset(), new Bytes(new byte[part.maxBytes()])));
    }
    List<InstallSnapshot> sent = leader.sentTo(B, InstallSnapshot.class);
    inFlight.addAll(sent);
    return sent.stream().map(InstallSnapshot::offset).toList();
  }

  private void answer(InstallSnapshot part, long nextOffset) {
    leader.from(
        B,
        installSnapshotReply(3)
            .sentNanos(part.sentNanos())
            .snapshotIndex(4)
            .nextOffset(nextOffset));
  }

  /** Acknowledges the oldest part in flight. */
  private void answerNext() {
    InstallSnapshot part = inFlight.removeFirst();
    answer(part, part.offset() + part.bytes().length());
    parts();
  }

  private void openWindow() {
    parts();
    for (int i = 0; i < 2 * MAX_PARTS; i++) {
      answerNext();
    }
  }

  @Test
  void parts_are_pipelined_up_to_a_limit() {
    assertThat(parts()).containsExactly(0L);
    answer(inFlight.removeFirst(), PART);
    assertThat(parts()).containsExactly(1L * PART, 2L * PART);
    openWindow();
    assertThat(inFlight).hasSize(MAX_PARTS);
  }

  @Test
  void after_a_lost_part_the_transfer_resumes_at_the_followers_offset() {
    openWindow();
    List<InstallSnapshot> sent = List.copyOf(inFlight);
    long has = sent.get(0).offset();
    answer(sent.get(1), has); // the first part was lost
    assertThat(parts()).first().isEqualTo(has);
    answer(sent.get(2), has); // reports the same lost part again
    assertThat(parts()).isEmpty();
  }

  @Test
  void late_replies_shrink_the_window_and_then_the_part_size() {
    openWindow();
    for (int i = 0; i < 40; i++) {
      leader.elapse(300);
      leader.fire(Timeout.HEARTBEAT);
      leader.from(C, ReplicationTest.heartbeatReply(3, leader.ports.now, 0, 0));
      answerNext();
    }
    assertThat(inFlight).singleElement().extracting(part -> part.bytes().length()).isEqualTo(10);
  }
}
