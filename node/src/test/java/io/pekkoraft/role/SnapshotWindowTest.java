package io.pekkoraft.role;

import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FetchSnapshot.Source;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the congestion window of a member that fetches a snapshot, and its recovery from lost
 * parts.
 */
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

  private final RoleUnderTest node =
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

  private final Deque<SnapshotWanted> inFlight = new ArrayDeque<>();

  /** The leader c tells a follower whose log ends at entry 1 to fetch the snapshot from b. */
  @BeforeEach
  void order() {
    RoleUnderTest.recovered(node, 2, LOG[0]);
    hearLeader();
    node.from(C, new FetchSnapshot(2, SNAPSHOT.position(), List.of(new Source(B, 1))));
  }

  private void hearLeader() {
    node.from(C, heartbeat(2).sentNanos(node.ports.now));
  }

  /** Returns the offsets of the parts that were requested since the last call. */
  private List<Long> requested() {
    List<SnapshotWanted> sent = node.sentTo(B, SnapshotWanted.class);
    node.forgetSent();
    inFlight.addAll(sent);
    return sent.stream().map(SnapshotWanted::offset).toList();
  }

  /** Delivers the oldest part in flight, and completes the writes that follow from it. */
  private List<Long> answerNext() {
    SnapshotWanted wanted = inFlight.removeFirst();
    Bytes bytes = new Bytes(new byte[wanted.maxBytes()]);
    node.from(B, new SnapshotPart(2, SNAPSHOT, wanted.offset(), bytes));
    while (!node.ports.partsStored.isEmpty()) {
      RecordingPorts.Part part = node.ports.partsStored.removeFirst();
      long end = part.offset() + part.maxBytes();
      node.deliver(new NodeCommand.SnapshotPartStored(SNAPSHOT, end, /* complete= */ false));
    }
    return requested();
  }

  private void openWindow() {
    requested();
    for (int i = 0; i < 2 * MAX_PARTS; i++) {
      answerNext();
    }
  }

  @Test
  void parts_are_pipelined_up_to_a_limit() {
    assertThat(requested()).containsExactly(0L);
    assertThat(answerNext()).containsExactly(1L * PART, 2L * PART);
    openWindow();
    assertThat(inFlight).hasSize(MAX_PARTS);
  }

  @Test
  void a_lost_part_is_requested_again_only_once() {
    openWindow();
    long lost = inFlight.removeFirst().offset();
    assertThat(answerNext()).containsExactly(lost);
    assertThat(answerNext()).isEmpty();
  }

  @Test
  void after_a_timeout_only_the_first_missing_part_is_requested() {
    openWindow();
    long missing = inFlight.getFirst().offset();
    node.elapse(1000);
    hearLeader();
    assertThat(requested()).containsExactly(missing);
  }

  @Test
  void late_replies_shrink_the_window_and_then_the_part_size() {
    openWindow();
    for (int i = 0; i < 40; i++) {
      node.elapse(300);
      hearLeader();
      answerNext();
    }
    assertThat(inFlight).singleElement().extracting(SnapshotWanted::maxBytes).isEqualTo(10);
  }
}
