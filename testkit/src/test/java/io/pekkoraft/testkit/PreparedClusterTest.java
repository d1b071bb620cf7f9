package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.VoteReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the methods of {@link Cluster} that prepare disks, trigger elections and end faults. */
class PreparedClusterTest {
  private static final byte[] ONE = {1};
  private static final byte[] FIVE = {5};

  private final Cluster cluster = RaftTestKit.of(Ledger::new).start();

  private long total(String member) {
    return cluster.stateMachine(member, Ledger.class).total();
  }

  private void down() {
    cluster.members().forEach(cluster::crash);
  }

  private void up() {
    cluster.members().forEach(cluster::start);
  }

  // --- logs

  @Test
  void a_log_that_the_test_has_prepared_is_committed_and_applied() {
    down();
    for (String member : List.of("a", "b")) {
      cluster.writeLog(member, 1, List.of(ONE, FIVE));
    }
    cluster.writeLog("c", 1, List.of(ONE));
    up();
    assertThat(cluster.awaitLeader()).isNotEqualTo("c"); // its log is shorter
    cluster.awaitConverged();
    assertThat(total("c")).isEqualTo(6);
    assertThat(cluster.highestTerm()).isGreaterThan(1);
  }

  @Test
  void a_longer_log_of_an_older_term_is_replaced() { // Raft 5.4.1
    down();
    cluster.writeLog("a", 1, 1, 1, 1);
    cluster.writeLog("a", 1, List.of(FIVE));
    cluster.writeLog("b", 1, 2);
    cluster.writeLog("c", 1);
    cluster.writeTerm("c", 2, "b");
    up();
    cluster.elapse(1_001);
    cluster.fireElectionTimer("a");
    assertThat(cluster.awaitLeader()).isNotEqualTo("a");
    cluster.awaitConverged();
    assertThat(cluster.member("a").state().log().termAt(2)).isEqualTo(2);
    assertThat(total("a")).isZero();
  }

  @Test
  void an_impossible_log_is_refused() {
    assertThatThrownBy(() -> cluster.writeLog("a", 1)).hasMessageContaining("a runs");
    assertThatThrownBy(() -> cluster.writeTerm("a", 1, null)).hasMessageContaining("a runs");
    down();
    assertThatThrownBy(() -> cluster.writeLog("a", 2, 1)).hasMessageContaining("never fall");
    assertThatThrownBy(() -> cluster.writeLog("b", 0)).hasMessageContaining("begin at 1");
    assertThatThrownBy(() -> cluster.writeTerm("a", 1, null)).hasMessageContaining("has seen term");
    cluster.writeLog("b", 1, List.of(ONE));
    assertThatThrownBy(() -> cluster.writeLog("c", 1, List.of(FIVE)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("entry 1 of term 1 at c differs from the one at another member");
  }

  // --- disks

  @Test
  void a_member_whose_log_is_damaged_takes_no_part_and_the_others_go_on() {
    String leader = cluster.awaitLeader();
    cluster.call(leader, ONE);
    cluster.awaitConverged();
    assertThatThrownBy(() -> cluster.damage(leader)).hasMessageContaining("runs");
    cluster.crash(leader);
    cluster.damage(leader);
    cluster.start(leader);
    cluster.call(cluster.awaitLeaderAmong(cluster.others(leader)), ONE);
    assertThat(cluster.role(leader)).isEqualTo(Role.FAILED);
  }

  @Test
  void a_member_that_lost_its_disk_takes_no_part_and_the_others_go_on() {
    String leader = cluster.awaitLeader();
    cluster.call(leader, ONE);
    cluster.awaitConverged();
    assertThatThrownBy(() -> cluster.wipe(leader)).hasMessageContaining("runs");
    cluster.crash(leader);
    cluster.wipe(leader);
    assertThatThrownBy(() -> cluster.damage(leader)).hasMessageContaining("no entry on its disk");
    cluster.start(leader);
    cluster.call(cluster.awaitLeaderAmong(cluster.others(leader)), ONE);
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(cluster.leader()).isNotEqualTo(leader);
    assertThat(cluster.appliedIndex(leader)).isZero();
  }

  @Test
  void a_test_can_choose_whether_a_pending_write_survives_a_crash() {
    String leader = cluster.awaitLeader();
    cluster.call(leader, ONE);
    for (boolean written : new boolean[] {true, false}) {
      cluster.awaitConverged();
      String follower = cluster.others(leader).get(0);
      long before = cluster.member(follower).disk().lastIndex();
      cluster.holdWrites(follower);
      cluster.call(leader, ONE);
      cluster.elapse(100);
      cluster.crash(follower, written);
      assertThat(cluster.member(follower).disk().lastIndex()).isEqualTo(before + (written ? 1 : 0));
      cluster.start(follower);
    }
  }

  @Test
  void a_test_can_choose_whether_a_failed_write_reaches_the_disk() {
    String leader = cluster.awaitLeader();
    cluster.call(leader, ONE);
    for (boolean stored : new boolean[] {true, false}) {
      cluster.awaitConverged();
      String follower = cluster.others(leader).get(0);
      long before = cluster.member(follower).disk().lastIndex();
      cluster.failNextWrite(follower, stored);
      cluster.call(leader, ONE);
      cluster.awaitRole(follower, Role.FAILED, 1_000);
      assertThat(cluster.member(follower).disk().lastIndex()).isEqualTo(before + (stored ? 1 : 0));
      cluster.restart(follower);
    }
  }

  @Test
  void a_disk_is_as_slow_as_the_test_says() {
    String leader = cluster.awaitLeader();
    cluster.elapse(500);
    cluster.others(leader).forEach(other -> cluster.slowDisk(other, 200_000));
    Operation asked = cluster.propose(leader, ONE, Duration.ofMinutes(5));
    cluster.elapse(Duration.ofSeconds(15));
    assertThat(asked.isDone()).isFalse();
  }

  // --- elections

  @Test
  void the_member_whose_timer_fires_first_is_elected() {
    for (String member : cluster.members()) {
      Cluster group = RaftTestKit.of(Ledger::new).start();
      group.elapse(Duration.ofMillis(1_001)); // members refuse to vote just after their start
      group.fireElectionTimer(member);
      group.elapse(50);
      assertThat(group.leader()).isEqualTo(member);
    }
  }

  @Test
  void an_election_timer_that_fires_too_early_does_not_disturb_the_leader() { // thesis 9.6
    String leader = cluster.awaitLeader();
    cluster.call(leader, ONE);
    long term = cluster.highestTerm();
    String follower = cluster.others(leader).get(0);
    for (int i = 0; i < 10; i++) {
      cluster.fireElectionTimer(follower);
      assertThat(cluster.role(follower)).isEqualTo(Role.PRE_CANDIDATE);
      cluster.elapse(200);
      assertThat(cluster.role(follower)).isEqualTo(Role.FOLLOWER);
    }
    assertThat(cluster.leader()).isEqualTo(leader);
    assertThat(cluster.highestTerm()).isEqualTo(term);
    assertThatThrownBy(() -> cluster.fireElectionTimer(leader))
        .hasMessageContaining("has no election timer: it is LEADER");
  }

  // --- ending faults

  @Test
  void the_calm_method_ends_all_injected_faults() {
    String leader = cluster.awaitLeader();
    List<String> others = cluster.others(leader);
    cluster.hold(AppendEntries.class);
    cluster.hold(VoteReply.class);
    cluster.drop(VoteReply.class);
    cluster.isolate(leader);
    cluster.pause(others.get(0));
    cluster.crash(others.get(1));
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(cluster.leader()).isNull();
    cluster.calm();
    cluster.call(cluster.awaitLeader(), FIVE);
    cluster.awaitConverged();
    assertThat(total(leader)).isEqualTo(5);
    assertThat(cluster.held(AppendEntries.class)).isEmpty();
  }

  @Test
  void a_wait_that_times_out_mentions_held_messages() {
    String leader = cluster.awaitLeader();
    cluster.hold(AppendEntries.class);
    cluster.propose(leader);
    cluster.heal();
    assertThatThrownBy(cluster::awaitConverged).hasMessageContaining("messages are held until");
  }
}
