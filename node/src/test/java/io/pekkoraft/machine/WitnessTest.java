package io.pekkoraft.machine;

import static io.pekkoraft.message.PeerMessage.NO_TRANSFER;
import static io.pekkoraft.role.Messages.appendAccepted;
import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.Messages.installSnapshot;
import static io.pekkoraft.role.Messages.snapshotWanted;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static io.pekkoraft.role.replication.ReplicationTest.accept;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.role.OutcomeTest;
import io.pekkoraft.role.RoleUnderTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a witness, which votes and acknowledges entries but stores neither commands nor state. */
class WitnessTest {
  private static final LogEntry[] LOG = terms(1, 1, 1, 2);
  private static final NodeId D = NodeId.of("d");
  private static final NodeId E = NodeId.of("e");
  private static final int COMMAND = 10_000;

  private static RoleUnderTest groupWithWitness(NodeId witness) {
    Configuration full = RoleUnderTest.configuration("a", "b", "c");
    Configuration members =
        full.withVoter(new Member(witness, 1, "pekko://" + witness.value(), true));
    return new RoleUnderTest(RoleUnderTest.SETTINGS, 0, members);
  }

  private static RoleUnderTest witness() {
    return RoleUnderTest.recovered(groupWithWitness(A), 2);
  }

  @Test
  void a_witness_stores_entries_without_payloads_and_compares_logs_when_voting() {
    RoleUnderTest node = witness();
    node.greeted();
    node.from(B, appendEntries(2, slice(LOG, 0, 4).forWitness()));
    node.persistAll();
    assertThat(node.lastTo(B, AppendReply.class).index()).isEqualTo(4);
    assertThat(node.log()).allMatch(LogEntry::lacksPayload);
    assertThat(node.state().log().lastHash()).isEqualTo(LOG[3].hash());

    node.elapse(3_000);
    node.from(C, new VoteRequest(3, LOG[2].position(), NO_TRANSFER));
    assertThat(node.lastTo(C, VoteReply.class).verdict().granted()).isFalse();
    node.from(C, new VoteRequest(4, LOG[3].position(), NO_TRANSFER));
    node.persistAll();
    assertThat(node.lastTo(C, VoteReply.class).verdict().granted()).isTrue();
  }

  @Test
  void a_witness_never_starts_an_election_even_if_the_leader_asks_it_to() {
    RoleUnderTest node = witness();
    for (int i = 0; i < 5; i++) {
      node.elapse(3_000);
      node.fire(Timeout.ELECTION);
    }
    assertThat(node.kind()).isEqualTo(RaftStatus.Role.FOLLOWER);
    assertThat(node.sentOf(PreVoteRequest.class)).isEmpty();

    node.from(B, heartbeat(2).sentNanos(1).transferId(7));
    node.from(B, new TimeoutNow(2, /* transferId= */ 7, node.state().log().last(), 0));
    assertThat(node.kind()).isEqualTo(RaftStatus.Role.FOLLOWER);
  }

  @Test
  void a_witness_rejects_requests_and_names_the_leader() {
    RoleUnderTest node = witness();
    node.from(B, heartbeat(2).sentNanos(1));
    OutcomeTest.Request request = new OutcomeTest.Request(8);
    node.deliver(new NodeCommand.Proposals(List.of(request)));

    assertThat(request.outcomes.get(0))
        .isInstanceOfSatisfying(
            Outcome.MemberFailed.class,
            refused -> assertThat(refused.reason()).contains("witness", "ask b, which leads"));
  }

  @Test
  void a_witness_installs_only_the_descriptor_of_a_snapshot() {
    RoleUnderTest node = witness();
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(
            LOG[3].position(), LOG[3].hash(), node.state().configuration(), "", 0, "");
    node.from(B, installSnapshot(2, snapshot, new Bytes(new byte[0])).sentNanos(5));
    node.persistAll();

    assertThat(node.lastTo(B, InstallSnapshotReply.class).done()).isTrue();
    assertThat(node.state().log().base()).isEqualTo(LOG[3].position());
  }

  @Test
  void a_full_member_fails_if_it_receives_entries_without_payloads() {
    RoleUnderTest node = RoleUnderTest.follower(2);
    node.from(B, appendEntries(2, slice(LOG, 0, 4).forWitness()));
    assertThat(node.kind()).isEqualTo(RaftStatus.Role.FAILED);
  }

  // --- the leader

  @Test
  void a_witness_receives_an_entry_only_after_a_responsive_full_member_has_it() {
    RoleUnderTest leader = groupWithWitness(C);
    RoleUnderTest.recovered(leader, 2, LOG).win().persistAll();
    answerProbe(leader, B);
    answerProbe(leader, C);
    leader.forgetSent();

    leader.deliver(new NodeCommand.Proposals(List.of(new OutcomeTest.Request(8))));
    leader.persistAll();
    AppendEntries toB = leader.lastTo(B, AppendEntries.class);
    assertThat(toB.slice().entries()).noneMatch(LogEntry::lacksPayload);
    assertThat(leader.sentTo(C, AppendEntries.class)).isEmpty();

    leader.from(B, appendAccepted(3).sentNanos(toB.sentNanos()).previousIndex(5).index(6));
    assertThat(leader.state().commitIndex()).isEqualTo(6);
    assertThat(leader.lastTo(C, AppendEntries.class).slice().entries())
        .hasSize(1)
        .allMatch(LogEntry::lacksPayload);
  }

  @Test
  void a_witness_completes_the_majority_when_a_full_member_is_silent() {
    RoleUnderTest leader = groupWithWitness(C);
    RoleUnderTest.recovered(leader, 2, LOG).win().persistAll();
    answerProbe(leader, B);
    answerProbe(leader, C);
    leader.deliver(new NodeCommand.Proposals(List.of(new OutcomeTest.Request(8))));
    leader.persistAll();
    leader.forgetSent();
    for (int i = 0; i < 11; i++) {
      leader.beat(1);
      Heartbeat heartbeat = leader.lastTo(C, Heartbeat.class);
      leader.from(C, heartbeatReply(3).sentNanos(heartbeat.sentNanos()).matchIndex(5).lastIndex(5));
    }

    AppendEntries append = leader.lastTo(C, AppendEntries.class);
    assertThat(append.slice().lastIndex()).isEqualTo(6);
    leader.from(C, appendAccepted(3).sentNanos(append.sentNanos()).previousIndex(5).index(6));
    assertThat(leader.state().commitIndex()).isEqualTo(6);
  }

  /**
   * The leader must not read entries from disk while it cannot send them. Otherwise it would read
   * the same entries again and again.
   */
  @Test
  void entries_are_read_from_disk_for_a_witness_only_when_they_can_be_sent() {
    Configuration members =
        RoleUnderTest.configuration("a", "b", "c", "d", "e")
            .withVoter(new Member(C, 1, "pekko://c", true));
    RoleUnderTest leader =
        new RoleUnderTest(RoleUnderTest.settings(16, 4 * LogEntry.heapBytes(COMMAND)), 0, members);
    RoleUnderTest.recovered(leader, 2, LOG).win().persistAll();
    List.of(B, D, E, C).forEach(follower -> accept(leader, follower));
    takeSnapshot(leader, 4);
    // While d fetches that snapshot, the entries after the snapshot stay on disk.
    leader.from(D, snapshotWanted(3).index(4).snapshot(leader.state().snapshot()));

    // The witness gets no entry until the slow member b has it. The entries that both of them need
    // are evicted from the leader's memory.
    for (int i = 0; i < 3; i++) {
      leader.deliver(new NodeCommand.Proposals(List.of(new OutcomeTest.Request(COMMAND))));
      leader.persistAll();
      accept(leader, D);
      accept(leader, E);
    }
    takeSnapshot(leader, 8);
    assertThat(leader.state().log().reaches(5)).isFalse();
    leader.from(C, heartbeatReply(3).sentNanos(leader.ports.now).matchIndex(5).lastIndex(5));
    assertThat(leader.ports.logRead).isEmpty();

    accept(leader, B);
    assertThat(leader.ports.logRead).containsExactly(5L);
  }

  private static void takeSnapshot(RoleUnderTest leader, long index) {
    leader.deliver(new NodeCommand.Applied(index));
    leader.deliver(new NodeCommand.SnapshotTaken(index, "snapshot-" + index, 10, "hash"));
  }

  /**
   * Acknowledges the leader's first append, which carries the first entry of its term, at index 5.
   */
  private static void answerProbe(RoleUnderTest leader, NodeId follower) {
    AppendEntries probe = leader.lastTo(follower, AppendEntries.class);
    leader.from(
        follower,
        appendAccepted(3)
            .sentNanos(probe.sentNanos())
            .previousIndex(probe.slice().previous().index())
            .index(probe.slice().lastIndex()));
  }
}
