package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.role.NodeSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a group of two full members and the witness {@code c}, which stores no commands. */
class WitnessGroupTest {
  /** Settings under which the log is compacted early. */
  private static final NodeSettings SMALL_LOG =
      new NodeSettings(
          Duration.ofMillis(100),
          Duration.ofMillis(1000),
          0.1,
          16,
          4096,
          4,
          1024,
          64 * 1024,
          20_000,
          128);

  private final Cluster cluster = Cluster.withWitnesses(3, 1);

  private String other(String leader) {
    return leader.equals("a") ? "b" : "a";
  }

  @Test
  void the_group_goes_on_without_its_leader() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.crash(leader);
    String next = cluster.awaitLeaderAmong(List.of(other(leader)));
    cluster.commit(next);
    cluster.start(leader);
    cluster.awaitConverged();
  }

  /**
   * The witness has a faster disk than the full follower. If the witness's log got ahead of that
   * follower's log, the witness would not vote for the follower, and no leader could be elected.
   */
  @Test
  void the_group_goes_on_when_the_leader_dies_under_load() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.member(other(leader)).running().storage().slowDisk(100, 20_000_000);
    for (int i = 0; i < 200; i++) {
      cluster.simulator().operations().propose(cluster.member(leader), 16, Duration.ofSeconds(3));
      cluster.elapse(1);
    }
    cluster.crash(leader);
    cluster.commit(cluster.awaitLeaderAmong(List.of(other(leader))));
  }

  @Test
  void a_full_member_is_not_elected_if_the_witness_has_a_newer_log() {
    String leader = cluster.awaitLeader();
    String follower = other(leader);
    cluster.commit(leader);
    cluster.crash(follower);
    cluster.commit(leader);

    cluster.crash(leader); // now only the witness knows of the newer entry
    cluster.start(follower);
    cluster.elapse(30_000);
    assertThat(cluster.member(follower).isLeader()).isFalse();

    cluster.start(leader);
    cluster.commit(cluster.awaitLeaderAmong(List.of(leader)));
    cluster.awaitConverged();
  }

  @Test
  void the_witness_reelects_a_leader_that_crashed_before_its_flush() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.crash(other(leader));
    cluster.elapse(3_000);
    cluster.holdWrites(leader);
    cluster.propose(leader);
    cluster.elapse(2_000);

    cluster.crash(leader, false);
    cluster.start(leader);

    cluster.commit(cluster.awaitLeaderAmong(List.of(leader)));
  }

  @Test
  void the_full_follower_and_the_witness_commit_while_the_disk_of_the_leader_hangs() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.holdWrites(leader);
    long before = cluster.status(leader).commitIndex();
    cluster.propose(leader);

    cluster.elapse(500);
    assertThat(cluster.status("c").commitIndex()).isEqualTo(before);
    cluster.elapse(1_000);
    assertThat(cluster.status("c").commitIndex()).isGreaterThan(before);
  }

  @Test
  void a_new_witness_catches_up_from_a_snapshot_that_has_no_state_and_compacts_its_log() {
    Cluster two = Cluster.of(2, SMALL_LOG, 1);
    String leader = two.awaitLeader();
    fill(two, leader);
    String witness = two.joinAsWitness();
    two.awaitChanged(two.changeMembers(leader, "a", "b", witness));
    fill(two, leader);
    two.awaitConverged();
    assertThat(two.member(witness).state().snapshotIndex()).isPositive();
    assertThat(two.member(witness).state().log().retainedBytes())
        .isLessThanOrEqualTo(2 * SMALL_LOG.retainedLogBytes());

    two.crash(witness);
    two.start(witness);
    two.crash(leader);
    two.commit(two.awaitLeaderAmong(List.of(other(leader))));
  }

  /** Commits commands until the leader takes another snapshot. */
  private static void fill(Cluster cluster, String leader) {
    long before = cluster.member(leader).state().snapshotIndex();
    while (cluster.member(leader).state().snapshotIndex() == before) {
      cluster.commit(leader);
    }
  }

  @Test
  void leadership_is_not_transferred_to_a_witness() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    TransferOperation transfer =
        cluster
            .simulator()
            .operations()
            .transfer(cluster.member(leader), cluster.member("c").id(), Duration.ofSeconds(2));
    cluster.elapse(2_000);
    assertThat(transfer.outcome())
        .isInstanceOfSatisfying(
            TransferOutcome.Refused.class,
            refused -> assertThat(refused.reason()).contains("c is a witness"));
  }

  @Test
  void a_witness_becomes_a_full_member_only_with_an_empty_data_directory() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    Configuration present = cluster.configuration();
    Member witness = cluster.member("c").member();
    Member full = new Member(witness.id(), witness.incarnation(), witness.address());
    assertRefused(
        leader, present.withVoter(full), "c is a witness, which has no commands: remove it");
    assertRefused(
        leader,
        present.without(cluster.member(other(leader)).id()),
        "1 is a witness: there must be fewer");
  }

  private void assertRefused(String leader, Configuration wanted, String why) {
    MembersOperation change =
        cluster
            .simulator()
            .operations()
            .changeMembers(
                cluster.member(leader),
                cluster.configuration(),
                wanted,
                Duration.ofSeconds(2),
                Duration.ofSeconds(3));
    cluster.elapse(4_000);
    assertThat(change.outcome())
        .isInstanceOfSatisfying(
            MembershipOutcome.Refused.class,
            refused -> {
              assertThat(refused.why()).isEqualTo(Refusal.IMPOSSIBLE);
              assertThat(refused.explanation()).contains(why);
            });
  }
}
