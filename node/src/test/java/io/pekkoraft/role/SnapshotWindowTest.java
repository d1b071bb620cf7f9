package io.pekkoraft.role;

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
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.role.replication.ReplicationTest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How much of a snapshot is under way to a follower, and what happens when a part is lost. */
class SnapshotWindowTest {
  private static final int PART = 160;
  private static final int MOST_PARTS = 4;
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
              0.1,
              16,
              1024,
              MOST_PARTS,
              1024,
              4096,
              4096,
              PART),
          0,
          "a",
          "b",
          "c");

  private final Deque<InstallSnapshot> underWay = new ArrayDeque<>();

  /** It leads with a log that starts after entry 4; b's end is entry 1. */
  @BeforeEach
  void lead() {
    leader.features = 0; // else b would fetch it
    leader.recover(List.of(new LogBatch(new HardState(2, null), SNAPSHOT, 0, List.of())));
    leader.win().persistAll();
    AppendEntries probe = leader.lastTo(B, AppendEntries.class);
    leader.from(B, new AppendReply(3, probe.sentNanos(), false, 4, 1, 1));
  }

  /** Its disk answers all that it was asked; returns the offsets of the parts that were sent. */
  private List<Long> parts() {
    leader.forgetSent();
    while (!leader.ports.partsRead.isEmpty()) {
      RecordingPorts.Part part = leader.ports.partsRead.remove(0);
      leader.deliver(
          new NodeCommand.SnapshotPartRead(
              B, part.snapshot(), part.offset(), new Bytes(new byte[part.maxBytes()])));
    }
    List<InstallSnapshot> sent = leader.sentTo(B, InstallSnapshot.class);
    underWay.addAll(sent);
    return sent.stream().map(InstallSnapshot::offset).toList();
  }

  private void answer(InstallSnapshot part, long nextOffset) {
    leader.from(B, new InstallSnapshotReply(3, part.sentNanos(), 4, nextOffset, false));
  }

  /** The oldest part that is under way arrives, and its answer. */
  private void answerNext() {
    InstallSnapshot part = underWay.removeFirst();
    answer(part, part.offset() + part.bytes().length());
    parts();
  }

  private void openWindow() {
    parts();
    for (int i = 0; i < 2 * MOST_PARTS; i++) {
      answerNext();
    }
  }

  @Test
  void parts_are_sent_ahead_of_their_answers_but_not_without_end() {
    assertThat(parts()).containsExactly(0L);
    answer(underWay.removeFirst(), PART);
    assertThat(parts()).containsExactly(1L * PART, 2L * PART);
    openWindow();
    assertThat(underWay).hasSize(MOST_PARTS);
  }

  @Test
  void after_a_gap_they_go_on_from_what_the_follower_has() {
    openWindow();
    List<InstallSnapshot> sent = List.copyOf(underWay);
    long has = sent.get(0).offset();
    answer(sent.get(1), has); // the first was lost
    assertThat(parts()).first().isEqualTo(has);
    answer(sent.get(2), has); // is no news any more
    assertThat(parts()).isEmpty();
  }

  @Test
  void late_answers_make_the_window_smaller_and_in_the_end_the_parts_too() {
    openWindow();
    for (int i = 0; i < 40; i++) {
      leader.elapse(300);
      leader.fire(Timeout.HEARTBEAT);
      leader.from(C, ReplicationTest.heartbeatReply(3, leader.ports.now, 0, 0));
      answerNext();
    }
    assertThat(underWay).singleElement().extracting(part -> part.bytes().length()).isEqualTo(10);
  }
}
