package io.pekkoraft.role.leadership;

import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.Candidate;
import io.pekkoraft.role.Follower;
import io.pekkoraft.role.LeadershipTest;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.replication.ReplicationTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests leader stickiness between members with different election timeouts. The member under test
 * has a timeout of one second. In each heartbeat reply, a follower <em>promises</em> the leader to
 * refuse other candidates for a stated duration.
 */
class LeaderStickinessTest {
  private static final long SHORT = RoleUnderTest.STICKY_NANOS;
  private static final long LONG = 3 * SHORT;

  private static RoleUnderTest restarted(long recordedNanos) {
    HardState hardState = new HardState(5, null).holdingOffFor(recordedNanos);
    return new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c")
        .recover(List.of(new LogBatch(hardState, null, 0, List.of())));
  }

  private static void hear(RoleUnderTest node, long electionTimeoutNanos) {
    node.from(B, heartbeat(5).sentNanos(node.ports.now).electionTimeoutNanos(electionTimeoutNanos));
  }

  private static long promised(RoleUnderTest node) {
    return node.lastTo(B, HeartbeatReply.class).holdOffNanos();
  }

  private static boolean votesFor(RoleUnderTest node) {
    node.from(C, new PreVoteRequest(6, /* round= */ 1, LogPosition.ZERO));
    return node.lastTo(C, PreVoteReply.class).verdict().granted();
  }

  @Test
  void a_follower_promises_a_duration_only_after_it_has_stored_that_duration_on_disk() {
    RoleUnderTest node = restarted(0);
    hear(node, SHORT);
    assertThat(promised(node)).isZero();
    node.persistAll();
    hear(node, SHORT);
    assertThat(promised(node)).isEqualTo(SHORT);
  }

  @Test
  void the_leaders_longer_timeout_applies_to_stickiness_and_to_the_election_timer() {
    RoleUnderTest node = restarted(LONG);
    node.elapse(3_000);
    hear(node, LONG);
    assertThat(promised(node)).isEqualTo(LONG);
    node.elapse(2_999);
    assertThat(votesFor(node)).isFalse();
    assertThat(node.role().leader()).isEqualTo(B);
    node.fire(Timeout.ELECTION);
    assertThat(node.role()).isInstanceOf(Follower.class);
    node.elapse(1);
    assertThat(votesFor(node)).isTrue();
  }

  @Test
  void a_restarted_member_honours_the_longest_promise_of_its_earlier_runs() {
    RoleUnderTest node = restarted(LONG);
    node.elapse(2_999);
    assertThat(votesFor(node)).isFalse();
    node.elapse(1);
    assertThat(votesFor(node)).isTrue();
  }

  @Test
  void a_shorter_duration_is_stored_only_after_the_longer_promises_have_expired() {
    RoleUnderTest node = restarted(LONG);
    node.elapse(2_999);
    hear(node, SHORT);
    assertThat(node.state().hardState().holdOffNanos()).isEqualTo(LONG);
    assertThat(promised(node)).isEqualTo(SHORT);
    node.elapse(1);
    hear(node, SHORT);
    assertThat(node.state().hardState().holdOffNanos()).isEqualTo(SHORT);
  }

  @Test
  void a_promise_to_an_earlier_leader_also_blocks_votes_for_the_next_leader() {
    RoleUnderTest node = restarted(LONG);
    node.elapse(3_000);
    hear(node, LONG);
    node.from(C, heartbeat(6).sentNanos(1).electionTimeoutNanos(SHORT));
    node.elapse(2_999);
    node.from(C, new PreVoteRequest(7, /* round= */ 1, LogPosition.ZERO));
    assertThat(node.lastTo(C, PreVoteReply.class).verdict().granted()).isFalse();
    node.elapse(1);
    node.from(C, new PreVoteRequest(7, /* round= */ 2, LogPosition.ZERO));
    assertThat(node.lastTo(C, PreVoteReply.class).verdict().granted()).isTrue();
  }

  @Test
  void each_election_timeout_that_differs_from_the_local_one_raises_one_alarm_with_advice() {
    RoleUnderTest node = restarted(LONG);
    hear(node, LONG);
    hear(node, LONG);
    assertThat(node.ports.alarms)
        .singleElement()
        .asString()
        .contains("3000 ms at b and 1000 ms here", "set the same value on all members");
    hear(node, 2 * SHORT);
    assertThat(node.ports.alarms).hasSize(2);
    hear(node, SHORT);
    assertThat(node.ports.alarms).hasSize(2);
  }

  /** Returns a member that has taken over from a leader with a longer election timeout. */
  private static RoleUnderTest takenOver() {
    RoleUnderTest node = restarted(LONG);
    node.elapse(3_000);
    node.from(B, heartbeat(5).sentNanos(node.ports.now).transferId(9).electionTimeoutNanos(LONG));
    node.from(B, new TimeoutNow(5, /* transferId= */ 9, LogPosition.ZERO, LONG));
    assertThat(node.role()).isInstanceOf(Candidate.class);
    node.persistAll();
    node.from(C, new VoteReply(6, VoteVerdict.GRANT));
    node.persistAll();
    ReplicationTest.accept(node, B);
    node.deliver(new NodeCommand.Applied(1));
    return node;
  }

  @Test
  void after_a_transfer_the_new_leader_knows_how_long_earlier_leases_may_last() {
    RoleUnderTest node = takenOver();
    assertThat(LeadershipTest.leadership(node).earlierLeasesNanos()).isEqualTo(LONG);
    assertThat(node.role().leader()).isEqualTo(A);
  }

  private static long handedOn(RoleUnderTest node) {
    ReplicationTest.accept(node, C);
    LeadershipTransferTest.transfer(node, C, 500);
    LeadershipTransferTest.acknowledge(node, C);
    return node.lastTo(C, TimeoutNow.class).leasesNanos();
  }

  @Test
  void a_second_transfer_tells_its_target_about_the_first_leaders_leases_until_they_expire() {
    assertThat(handedOn(takenOver())).isEqualTo(LONG);
    RoleUnderTest later = takenOver();
    later.elapse(3_000);
    later.deliver(NodeCommand.Timeout.HEARTBEAT);
    LeadershipTransferTest.acknowledge(later, C);
    assertThat(handedOn(later)).isEqualTo(SHORT);
  }
}
