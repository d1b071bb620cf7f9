package io.pekkoraft.role;

import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.MILLI;
import static io.pekkoraft.role.replication.ReplicationTest.caughtUp;
import static io.pekkoraft.role.replication.ReplicationTest.heartbeatReply;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.LivesHeard;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.typed.PostStop;
import org.junit.jupiter.api.Test;

/**
 * Tests the leader's lease (thesis 6.4.1). With an election timeout of 1000 ms and a clock drift
 * bound of 10 %, the lease lasts 818 ms.
 */
public class LeadershipTest {
  public static Leadership leadership(RoleUnderTest leader) {
    return Objects.requireNonNull(leader.ports.leadership());
  }

  /** Returns a leader in term 2 that has applied its no-op entry. */
  public static RoleUnderTest leading() {
    RoleUnderTest leader = caughtUp();
    leader.deliver(new NodeCommand.Applied(leader.state().commitIndex()));
    return leader;
  }

  @Test
  void the_lease_begins_only_when_an_entry_of_the_term_is_applied() {
    RoleUnderTest leader = caughtUp();
    leader.deliver(new NodeCommand.Applied(1));
    assertThat(leader.ports.leadership()).isNull();
    leader.deliver(new NodeCommand.Applied(2));
    assertThat(leadership(leader).term()).isEqualTo(2);
    assertThat(leadership(leader).byTransfer()).isFalse();
  }

  @Test
  void the_lease_counts_from_the_send_time_of_the_acknowledged_message() {
    RoleUnderTest leader = leading();
    leader.elapse(300);
    long sent = leader.ports.now;
    leader.elapse(300);
    leader.from(B, heartbeatReply(2, sent, 2, 2));
    Leadership leadership = leadership(leader);
    assertThat(leadership.quorumSentNanos()).isEqualTo(sent);
    assertThat(leadership.holds(sent + 818 * MILLI)).isTrue();
    assertThat(leadership.holds(sent + 819 * MILLI)).isFalse();
  }

  @Test
  void a_sole_voter_keeps_its_lease_without_replies() {
    RoleUnderTest node = new RoleUnderTest(RoleUnderTest.SETTINGS, -5_000_000_000L, "a");
    RoleUnderTest.recovered(node, 0).win().persistAll();
    node.deliver(new NodeCommand.Applied(1));
    for (int i = 0; i < 100; i++) {
      node.elapse(100);
      node.fire(Timeout.HEARTBEAT);
      assertThat(leadership(node).holds(node.ports.now)).isTrue();
    }
  }

  @Test
  void the_lease_ends_when_a_newer_term_is_seen() {
    RoleUnderTest leader = leading();
    Leadership leadership = leadership(leader);
    leader.from(B, heartbeatReply(3));
    assertThat(leadership.isOver()).isTrue();
    assertThat(leader.ports.leadership()).isNull();
  }

  @Test
  void the_lease_ends_when_the_actor_stops() {
    RoleUnderTest leader = leading();
    Leadership leadership = leadership(leader);
    leader.signal(PostStop.instance());
    assertThat(leadership.isOver()).isTrue();
    assertThat(leader.ports.leadership()).isNull();
  }

  @Test
  void the_lease_ends_when_the_storage_fails() {
    RoleUnderTest leader = leading();
    Leadership leadership = leadership(leader);
    leader.deliver(new NodeCommand.StorageFailed(new IllegalStateException("disk")));
    assertThat(leadership.isOver()).isTrue();
    assertThat(leader.ports.leadership()).isNull();
  }

  /**
   * A reply to a stale heartbeat carries the follower's current term, so only its timestamp shows
   * that it is stale.
   */
  @Test
  void a_reply_to_a_heartbeat_from_an_earlier_term_is_ignored() {
    RoleUnderTest leader = caughtUp();
    long sentInTerm2 = leader.ports.now;
    leader.from(B, heartbeatReply(3));
    leader.persistAll();
    leader.win().persistAll();
    assertThat(leader.state().term()).isEqualTo(4);
    leader.forgetSent();
    leader.from(C, heartbeatReply(4).sentNanos(sentInTerm2).matchIndex(3).lastIndex(3));
    assertThat(leader.state().commitIndex()).isEqualTo(2);
    assertThat(leader.sent()).isEmpty();
  }

  @Test
  void the_restart_of_a_follower_does_not_shorten_the_lease() {
    RoleUnderTest leader = leading();
    long sent = leader.ports.now;
    leader.from(B, heartbeatReply(2, sent, 2, 2));
    leader.restart(B, 777);
    leader.elapse(100);
    leader.from(B, heartbeatReply(2, sent - MILLI, 2, 2));
    assertThat(leadership(leader).quorumSentNanos()).isEqualTo(sent);
  }

  /**
   * A second process with the same node id is not bound by the first one's leader stickiness, so it
   * could vote for another candidate.
   */
  @Test
  void a_member_with_a_duplicate_process_no_longer_counts_for_the_lease() {
    RoleUnderTest leader = leading();
    for (int beat = 0; beat < 9; beat++) {
      leader.beat(1);
      leader.from(B, heartbeatReply(2, leader.ports.now, 2, 2));
    }
    Leadership leadership = leadership(leader);
    assertThat(leadership.holds(leader.ports.now)).isTrue();
    leader.from(C, new LivesHeard(2, B, List.of(100L, 200L), true));
    leader.fire(Timeout.HEARTBEAT);
    assertThat(leadership.holds(leader.ports.now)).isFalse();
    assertThat(leader.kind()).isEqualTo(RaftStatus.Role.LEADER);
  }
}
