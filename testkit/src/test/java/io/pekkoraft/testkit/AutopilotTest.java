package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.AutopilotSettings;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a leader's automatic membership changes and leadership transfers. */
@Tag("slow")
class AutopilotTest {
  private static final long ABSENCE_MILLIS = 20_000;
  private static final long STEADY_MILLIS = 10_000;

  private static Cluster cluster(AutopilotSettings autopilot) {
    return Cluster.of(3, RaftTestKit.SETTINGS.with(autopilot), 1);
  }

  private static AutopilotSettings replacing() {
    return new AutopilotSettings(
        Duration.ofMillis(ABSENCE_MILLIS), null, 3, Duration.ZERO, List.of(), Duration.ZERO, true);
  }

  private static AutopilotSettings removing() {
    return new AutopilotSettings(
        null, Duration.ofMillis(ABSENCE_MILLIS), 3, Duration.ZERO, List.of(), Duration.ZERO, false);
  }

  private static AutopilotSettings preferring(String... names) {
    return new AutopilotSettings(
        null,
        null,
        3,
        Duration.ZERO,
        Stream.of(names).map(NodeId::of).toList(),
        Duration.ofMillis(STEADY_MILLIS),
        false);
  }

  /** Adds d as a learner, and returns the leader. */
  private static String awaitStandby(Cluster cluster) {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String standby = cluster.join();
    cluster.awaitChanged(cluster.changeMembers(leader, List.of("a", "b", "c"), List.of(standby)));
    cluster.elapse(3_000);
    return leader;
  }

  private static void awaitMembers(Cluster cluster, String members) {
    cluster.await(
        "the members are " + members,
        Duration.ofSeconds(10),
        () -> cluster.configuration().describe().equals(members));
  }

  @Test
  void an_absent_voter_is_replaced_by_the_standby_and_becomes_a_standby_itself() {
    Cluster cluster = cluster(replacing());
    String leader = awaitStandby(cluster);
    Configuration before = cluster.configuration();
    String gone = cluster.others(leader, "d").get(0);
    cluster.crash(gone);
    cluster.elapse(ABSENCE_MILLIS - 1_000);
    assertThat(cluster.configuration()).isEqualTo(before);
    cluster.elapse(4_000);
    assertThat(cluster.configuration().learners())
        .extracting(member -> member.id().value())
        .containsExactly(gone);
    assertThat(cluster.configuration().isVoter(NodeId.of("d"))).isTrue();
    assertThat(cluster.status(leader).autopilot())
        .isEqualTo(
            gone
                + " has not answered for 20 s: d, a standby, votes in its place; the replaced"
                + " member becomes a learner");

    cluster.start(gone);
    cluster.awaitConverged();
    cluster.elapse(3_000);
    cluster.crash("d");
    cluster.elapse(ABSENCE_MILLIS + 3_000);
    assertThat(cluster.configuration().isVoter(NodeId.of(gone))).isTrue();
  }

  @Test
  void a_standby_is_promoted_after_a_delay_if_there_are_too_few_voters() {
    Cluster cluster = cluster(replacing());
    String leader = awaitStandby(cluster);
    String staying = cluster.others(leader, "d").get(0);
    cluster.awaitChanged(cluster.changeMembers(leader, List.of(leader, staying), List.of("d")));
    cluster.elapse(ABSENCE_MILLIS - 1_000);
    assertThat(cluster.configuration().voters()).hasSize(2);
    assertThat(cluster.status(leader).autopilot())
        .contains("the number of voters is 2 and should be 3");
    cluster.elapse(3_000);
    assertThat(cluster.configuration().isVoter(NodeId.of("d"))).isTrue();
  }

  @Test
  void a_voter_is_demoted_after_a_delay_if_there_are_too_many_voters() {
    Cluster cluster = cluster(replacing());
    String leader = awaitStandby(cluster);
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c", "d"));
    cluster.elapse(ABSENCE_MILLIS / 2);
    String silent = cluster.others(leader).get(0);
    cluster.crash(silent);
    cluster.elapse(ABSENCE_MILLIS / 2 - 1_000);
    assertThat(cluster.configuration().voters()).hasSize(4);
    cluster.elapse(3_000);
    assertThat(cluster.configuration().voters()).hasSize(3);
    assertThat(cluster.configuration().learners())
        .extracting(member -> member.id().value())
        .containsExactly(silent);
  }

  @Test
  void the_number_of_voters_is_left_alone_if_replacement_is_disabled() {
    Cluster cluster = cluster(removing());
    String leader = awaitStandby(cluster);
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c", "d"));
    cluster.elapse(3 * ABSENCE_MILLIS);
    assertThat(cluster.configuration().voters()).hasSize(4);
  }

  @Test
  void a_short_absence_of_a_voter_does_not_change_the_membership() {
    Cluster cluster = cluster(replacing());
    String leader = awaitStandby(cluster);
    Configuration before = cluster.configuration();
    String other = cluster.others(leader, "d").get(0);
    for (int i = 0; i < 5; i++) {
      cluster.crash(other);
      cluster.elapse(ABSENCE_MILLIS - 2_000);
      cluster.start(other);
      cluster.elapse(2_000);
    }
    assertThat(cluster.configuration()).isEqualTo(before);
    assertThat(cluster.status(leader).autopilot()).isEmpty();
  }

  @Test
  void a_leader_replaces_no_member_while_it_is_cut_off_or_has_just_been_elected() {
    Cluster cluster = cluster(replacing());
    awaitStandby(cluster);
    Configuration before = cluster.configuration();
    cluster.members().forEach(cluster::isolate);
    cluster.elapse(5 * ABSENCE_MILLIS);
    cluster.heal();
    String leader = cluster.awaitLeader();
    cluster.elapse(2_000);
    assertThat(cluster.configuration()).isEqualTo(before);

    String gone = cluster.others(leader, "d").get(0);
    String next = cluster.others(leader, "d").get(1);
    cluster.crash(gone);
    cluster.elapse(ABSENCE_MILLIS - 2_000);
    cluster.transfer(leader, next);
    cluster.awaitRole(next, Role.LEADER, 2_000);
    cluster.elapse(ABSENCE_MILLIS - 2_000);
    assertThat(cluster.configuration()).as("%s has just begun to lead", next).isEqualTo(before);
    cluster.elapse(5_000);
    assertThat(cluster.configuration().isStayingVoter(NodeId.of(gone))).isFalse();
  }

  @Test
  void a_member_that_does_not_come_back_is_removed_if_enough_voters_stay() {
    Cluster cluster = cluster(removing());
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.join();
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c", "d"));
    cluster.crash("d");
    cluster.elapse(ABSENCE_MILLIS + 3_000);
    awaitMembers(cluster, "a, b, c");
    String gone = cluster.others(cluster.awaitLeader(), "d").get(0);
    cluster.crash(gone);
    cluster.elapse(2 * ABSENCE_MILLIS);
    awaitMembers(cluster, "a, b, c");
    assertThat(cluster.status(cluster.awaitLeader()).autopilot())
        .isEqualTo(gone + " has not answered for 20 s, but remains a member: 3 voters are wanted");
  }

  @Test
  void the_absence_of_a_new_member_is_counted_from_when_it_was_added() {
    Cluster cluster = cluster(removing());
    String leader = cluster.awaitLeader();
    cluster.elapse(2 * ABSENCE_MILLIS);
    String newcomer = cluster.join();
    cluster.isolate(newcomer);
    cluster.changeMembers(leader, List.of("a", "b", "c"), List.of(newcomer));
    cluster.elapse(ABSENCE_MILLIS - 1_000);
    awaitMembers(cluster, "a, b, c, d (learns)");
    cluster.elapse(3_000);
    awaitMembers(cluster, "a, b, c");
  }

  @Test
  void a_member_that_returns_with_an_empty_disk_is_not_removed_for_its_earlier_absence() {
    Cluster cluster = cluster(removing());
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String gone = cluster.others(leader).get(0);
    cluster.crash(gone);
    cluster.wipe(gone);
    cluster.elapse(2 * ABSENCE_MILLIS);
    awaitMembers(cluster, "a, b, c");
    cluster.isolate(gone);
    cluster.start(gone);
    cluster.changeMembers(leader, "a", "b", "c");
    cluster.await(
        "it is admitted", Duration.ofSeconds(5), () -> !cluster.configuration().hasVoters(3));
    cluster.elapse(ABSENCE_MILLIS / 2);
    assertThat(cluster.configuration().member(NodeId.of(gone))).isNotNull();
    cluster.heal();
    cluster.elapse(2_000);
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c"));
  }

  @Test
  void a_newcomer_becomes_a_voter_only_after_it_has_stayed_healthy_for_the_configured_time() {
    Cluster cluster =
        cluster(
            new AutopilotSettings(
                null, null, 3, Duration.ofMillis(STEADY_MILLIS), List.of(), Duration.ZERO, false));
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.join();
    cluster.changeMembers(leader, "a", "b", "c", "d");
    cluster.elapse(STEADY_MILLIS / 2);
    cluster.restart("d");
    cluster.elapse(STEADY_MILLIS - 1_000);
    assertThat(cluster.configuration().isVoter(NodeId.of("d"))).isFalse();
    cluster.elapse(5_000);
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c", "d"));
  }

  @Test
  void after_random_faults_the_group_recovers_and_has_three_voters() {
    AutopilotSettings all =
        new AutopilotSettings(
            Duration.ofSeconds(10),
            null,
            3,
            Duration.ofSeconds(2),
            List.of(NodeId.of("b"), NodeId.of("d")),
            Duration.ofSeconds(2),
            true);
    int replaced = 0;
    for (int seed = 1; seed <= 8; seed++) {
      Cluster cluster = Cluster.of(3, RaftTestKit.SETTINGS.with(all), seed);
      awaitStandby(cluster);
      for (int i = 0; i < 3; i++) {
        String gone = cluster.others(cluster.awaitLeader()).get(seed % 3);
        cluster.faults(Duration.ofSeconds(20));
        if (cluster.isRunning(gone)) {
          cluster.crash(gone);
        }
        cluster.elapse(15_000);
        cluster.checkRecovery();
        assertThat(cluster.configuration().settled().voters()).hasSize(3);
      }
      replaced += cluster.configuration().isVoter(NodeId.of("d")) ? 1 : 0;
    }
    assertThat(replaced).isPositive();
  }

  @Test
  void a_preferred_member_takes_over_the_leadership_only_after_it_has_stayed_healthy_for_a_while() {
    Cluster cluster = cluster(preferring("b"));
    cluster.awaitLeader();
    cluster.elapse(2 * STEADY_MILLIS);
    assertThat(cluster.awaitLeader()).isEqualTo("b");

    cluster.crash("b");
    String other = cluster.awaitLeaderAmong(List.of("a", "c"));
    cluster.elapse(3 * STEADY_MILLIS);
    cluster.start("b");
    cluster.elapse(STEADY_MILLIS - 1_000);
    assertThat(cluster.awaitLeader()).isEqualTo(other);
    cluster.elapse(2 * STEADY_MILLIS);
    assertThat(cluster.awaitLeader()).isEqualTo("b");
    long term = cluster.highestTerm();
    cluster.elapse(10 * STEADY_MILLIS);
    assertThat(cluster.highestTerm()).isEqualTo(term);
  }

  @Test
  void a_preferred_member_that_transfers_leadership_regains_it_only_after_a_restart() {
    Cluster cluster = cluster(preferring("b"));
    cluster.awaitLeader();
    cluster.elapse(2 * STEADY_MILLIS);
    cluster.transfer("b", "c");
    cluster.awaitRole("c", Role.LEADER, 2_000);
    cluster.elapse(10 * STEADY_MILLIS);
    assertThat(cluster.awaitLeader()).isEqualTo("c");
    cluster.restart("b");
    cluster.elapse(2 * STEADY_MILLIS);
    assertThat(cluster.awaitLeader()).isEqualTo("b");
  }
}
