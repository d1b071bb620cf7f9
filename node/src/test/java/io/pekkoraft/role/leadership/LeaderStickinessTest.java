package io.pekkoraft.role.leadership;

import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.Heartbeat;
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

/** Members whose election timeouts differ; the one here has a second. */
class LeaderStickinessTest {
  private static final long SHORT = RoleUnderTest.STICKY_NANOS;
  private static final long LONG = 3 * SHORT;

  private static RoleUnderTest restarted(long recordedNanos) {
    HardState hardState = new HardState(5, null).holdingOffFor(recordedNanos);
    return new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c")
        .recover(List.of(new LogBatch(hardState, null, 0, List.of())));
  }

  private static void hear(RoleUnderTest node, long electionTimeoutNanos) {
    node.from(B, new Heartbeat(5, 0, node.ports.now, 0, electionTimeoutNanos));
  }

  private static long promised(RoleUnderTest node) {
    return node.lastTo(B, HeartbeatReply.class).holdOffNanos();
  }

  private static boolean votesFor(RoleUnderTest node) {
    node.from(C, new PreVoteRequest(6, 1, LogPosition.ZERO));
    return node.lastTo(C, PreVoteReply.class).verdict().granted();
  }

  @Test
  void only_what_is_on_disk_is_promised() {
    RoleUnderTest node = restarted(0);
    hear(node, SHORT);
    assertThat(promised(node)).isZero();
    node.persistAll();
    hear(node, SHORT);
    assertThat(promised(node)).isEqualTo(SHORT);
  }

  @Test
  void the_longer_timeout_of_the_leader_counts_for_votes_and_for_patience() {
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
  void after_a_restart_the_longest_promise_of_earlier_runs_is_kept() {
    RoleUnderTest node = restarted(LONG);
    node.elapse(2_999);
    assertThat(votesFor(node)).isFalse();
    node.elapse(1);
    assertThat(votesFor(node)).isTrue();
  }

  @Test
  void a_shorter_time_is_recorded_only_when_the_longer_promises_are_over() {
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
  void what_was_promised_to_one_leader_binds_against_the_next_one_too() {
    RoleUnderTest node = restarted(LONG);
    node.elapse(3_000);
    hear(node, LONG);
    node.from(C, new Heartbeat(6, 0, 1, 0, SHORT));
    node.elapse(2_999);
    node.from(C, new PreVoteRequest(7, 1, LogPosition.ZERO));
    assertThat(node.lastTo(C, PreVoteReply.class).verdict().granted()).isFalse();
    node.elapse(1);
    node.from(C, new PreVoteRequest(7, 2, LogPosition.ZERO));
    assertThat(node.lastTo(C, PreVoteReply.class).verdict().granted()).isTrue();
  }

  @Test
  void a_difference_is_an_alarm_once_for_each_value_and_says_what_to_do() {
    RoleUnderTest node = restarted(LONG);
    hear(node, LONG);
    hear(node, LONG);
    assertThat(node.ports.alarms)
        .singleElement()
        .asString()
        .contains("3000 ms at b and 1000 ms here", "give all members the same");
    hear(node, 2 * SHORT);
    assertThat(node.ports.alarms).hasSize(2);
    hear(node, SHORT);
    assertThat(node.ports.alarms).hasSize(2);
  }

  /** From a leader whose election timeout is longer. */
  private static RoleUnderTest takenOver() {
    RoleUnderTest node = restarted(LONG);
    node.elapse(3_000);
    node.from(B, new Heartbeat(5, 0, node.ports.now, 9, LONG));
    node.from(B, new TimeoutNow(5, 9, LogPosition.ZERO, LONG));
    assertThat(node.role()).isInstanceOf(Candidate.class);
    node.persistAll();
    node.from(C, new VoteReply(6, VoteVerdict.GRANT));
    node.persistAll();
    ReplicationTest.accept(node, B);
    node.deliver(new NodeCommand.Applied(1));
    return node;
  }

  @Test
  void who_takes_over_knows_for_how_long_leases_of_the_leaders_before_may_last() {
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
  void who_hands_over_again_tells_of_the_leases_before_it_while_they_may_last() {
    assertThat(handedOn(takenOver())).isEqualTo(LONG);
    RoleUnderTest later = takenOver();
    later.elapse(3_000);
    later.deliver(NodeCommand.Timeout.HEARTBEAT);
    LeadershipTransferTest.acknowledge(later, C);
    assertThat(handedOn(later)).isEqualTo(SHORT);
  }
}
