package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests membership changes (Raft 6, thesis 4) in a simulated group that runs the production code. A
 * comment such as C03 is the id of a scenario in {@code scenarios/catalogue.txt}.
 */
class MembershipTest {
  private final Cluster cluster = Cluster.of(3);

  private static List<String> names(List<Member> members) {
    return members.stream().map(member -> member.id().value()).toList();
  }

  private void awaitVoters(String... voters) {
    cluster.await(
        "the voters are " + List.of(voters),
        Cluster.ELECTION_LIMIT,
        () -> {
          Configuration now = cluster.configuration();
          return !now.isJoint() && names(now.voters()).equals(List.of(voters));
        });
  }

  @Test
  void a_group_of_three_grows_to_five_and_shrinks_again() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.join();
    cluster.join();
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c", "d", "e"));
    awaitVoters("a", "b", "c", "d", "e");
    cluster.commit("e");
    cluster.awaitConverged();
    cluster.awaitChanged(cluster.changeMembers("d", "a", "b", "c"));
    awaitVoters("a", "b", "c");
    cluster.commit(cluster.awaitLeaderAmong(List.of("a", "b", "c")));
    cluster.elapse(5_000);
    assertThat(cluster.status("d").reason()).contains("removed");
  }

  /**
   * Every intermediate configuration must mark the member as a learner. A new leader that takes
   * over midway has no other way to know that the member must not become a voter.
   */
  @Test
  void a_learner_that_lost_its_disk_stays_a_learner_throughout_its_readmission() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    SimulatedMember learner = cluster.member(cluster.join());
    cluster.awaitChanged(learn(leader, learner));
    cluster.crash("d");
    cluster.wipe("d");
    cluster.start("d");
    MembersOperation change = learn(leader, learner);
    cluster.await(
        "the learner is a member again",
        Cluster.ELECTION_LIMIT,
        () -> {
          assertThat(cluster.configuration().onlyLearns(learner.id())).isTrue();
          return change.outcome() instanceof MembershipOutcome.Changed;
        });
    assertThat(cluster.configuration().has(learner.id(), learner.incarnation())).isTrue();
    cluster.awaitConverged();
  }

  private MembersOperation learn(String leader, SimulatedMember learner) {
    Configuration now = cluster.configuration();
    return cluster
        .simulator()
        .operations()
        .changeMembers(
            cluster.member(leader),
            now,
            now.withLearner(learner.member().onlyLearning(true)),
            Cluster.ELECTION_LIMIT,
            Cluster.ELECTION_LIMIT);
  }

  @Test
  void a_leader_transfers_its_leadership_before_it_is_removed() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    List<String> others = cluster.others(leader);
    MembersOperation change = cluster.changeMembers(leader, others, List.of());
    cluster.awaitChanged(change);
    assertThat(cluster.simulator().counters().get(Counters.Kind.ELECTED_BY_TRANSFER)).isEqualTo(1);
    cluster.commit(cluster.awaitLeaderAmong(others));
  }

  @Test
  void all_members_are_replaced_at_once() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String d = cluster.join();
    String e = cluster.join();
    String f = cluster.join();
    cluster.awaitChanged(cluster.changeMembers(leader, d, e, f));
    cluster.commit(cluster.awaitLeaderAmong(List.of(d, e, f)));
    cluster.awaitConverged();
  }

  @Test
  void a_new_member_does_not_become_a_voter_while_it_is_down() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String d = cluster.join();
    cluster.crash(d);
    MembersOperation change = cluster.changeMembers(leader, "a", "b", "c", d);
    cluster.elapse(12_000);
    assertThat(change.outcome())
        .isInstanceOfSatisfying(
            MembershipOutcome.Refused.class,
            refused -> assertThat(refused.why()).isEqualTo(Refusal.NOT_CAUGHT_UP));
    assertThat(names(cluster.configuration().learners())).containsExactly(d);
    cluster.start(d);
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c", d));
    assertThat(cluster.configuration().isVoter(cluster.member(d).id())).isTrue();
  }

  @Test
  void a_repeated_request_for_a_membership_change_replaces_the_pending_request() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String d = cluster.join();
    cluster.crash(d);
    cluster.awaitChanged(cluster.changeMembers(leader, List.of("a", "b", "c"), List.of(d)));
    MembersOperation first = cluster.changeMembers(leader, "a", "b", "c", d);
    cluster.elapse(1_000);
    MembersOperation second = cluster.changeMembers(leader, "a", "b", "c", d);
    cluster.elapse(10);
    assertThat(first.outcome())
        .isInstanceOfSatisfying(
            MembershipOutcome.Unknown.class,
            unknown -> assertThat(unknown.reason()).contains("still under way"));
    cluster.start(d);
    cluster.awaitChanged(second);
  }

  private MemberProgress progress(String leader, String member) {
    return cluster.status(leader).progress().stream()
        .filter(far -> far.member().value().equals(member))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void a_member_that_is_catching_up_does_not_block_other_changes() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String slow = cluster.join();
    cluster.elapse(10);
    cluster.holdWrites(slow);
    MembersOperation first = cluster.changeMembers(leader, "a", "b", "c", slow);
    cluster.elapse(1_000);
    assertThat(first.outcome()).isNull();

    String next = cluster.join();
    MembersOperation second =
        cluster.changeMembers(leader, List.of("a", "b", "c", next), List.of(slow));
    cluster.awaitChanged(second);
    assertThat(first.outcome()).as("the first change is outdated").isNotNull();

    cluster.releaseWrites(slow);
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c", slow, next));
  }

  @Test
  void the_leader_reports_the_reachability_and_lag_of_each_member() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String gone = cluster.others(leader).get(0);
    cluster.awaitConverged();
    cluster.isolate(gone);
    for (int i = 0; i < 5; i++) {
      cluster.commit(leader);
    }
    cluster.elapse(2_000);
    String well = cluster.others(leader, gone).get(0);
    assertThat(progress(leader, leader).lacks()).isZero();
    assertThat(progress(leader, well).answers()).isTrue();
    assertThat(progress(leader, well).lacks()).isZero();
    assertThat(progress(leader, gone).answers()).isFalse();
    assertThat(progress(leader, gone).lacks()).isEqualTo(5);
    assertThat(cluster.status(well).progress()).isEmpty();
  }

  private static void assertRefused(MembersOperation change, Refusal why) {
    assertThat(change.outcome())
        .isInstanceOfSatisfying(
            MembershipOutcome.Refused.class, refused -> assertThat(refused.why()).isEqualTo(why));
  }

  /** Waits until a joint configuration is committed. */
  private void awaitJoint() {
    cluster.await(
        "a joint configuration is agreed on",
        Cluster.ELECTION_LIMIT,
        () -> cluster.configuration().isJoint());
  }

  @Test
  void removing_members_needs_a_majority() { // HZ-1
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    List<String> others = cluster.others(leader);
    others.forEach(cluster::crash);
    cluster.elapse(3_000);
    MembersOperation change = cluster.changeMembers(leader, leader);
    cluster.elapse(12_000);
    assertThat(change.outcome()).isNotNull().isNotInstanceOf(MembershipOutcome.Changed.class);
    assertThat(names(cluster.status(leader).configuration().voters())).hasSize(3);

    cluster.start(others.get(0));
    String next = cluster.awaitLeader();
    cluster.commit(next);
    cluster.awaitChanged(cluster.changeMembers(next, leader, others.get(0)));
  }

  @Test
  void a_member_that_missed_its_removal_does_not_disrupt_the_leader() { // E07
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String removed = cluster.others(leader).get(0);
    List<String> rest = cluster.others(removed);
    cluster.isolate(removed);
    cluster.awaitChanged(cluster.changeMembers(leader, rest, List.of()));
    long term = cluster.term(leader);
    cluster.elapse(5_000);
    assertThat(cluster.role(removed)).isEqualTo(RaftStatus.Role.PRE_CANDIDATE);
    cluster.heal();
    cluster.elapse(60_000);
    assertThat(cluster.term(leader)).isEqualTo(term);
    assertThat(cluster.role(leader)).isEqualTo(RaftStatus.Role.LEADER);
    assertThat(cluster.role(removed)).isEqualTo(RaftStatus.Role.FOLLOWER);
    assertThat(cluster.status(removed).reason()).contains("removed");
  }

  @Test
  void a_removed_member_can_come_back() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String removed = cluster.others(leader).get(0);
    cluster.awaitChanged(cluster.changeMembers(leader, cluster.others(removed), List.of()));
    cluster.commit(leader);
    cluster.elapse(3_000);
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c"));
    cluster.awaitConverged();
    assertThat(cluster.status(removed).reason()).isEmpty();
  }

  @Test
  void a_member_that_lost_its_disk_comes_back_as_a_new_one() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String wiped = cluster.others(leader).get(0);
    cluster.crash(wiped);
    cluster.wipe(wiped);
    cluster.start(wiped);
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c"));
    cluster.crash(cluster.others(leader, wiped).get(0));
    cluster.commit(leader);
    cluster.transfer(leader, wiped);
    cluster.awaitRole(wiped, RaftStatus.Role.LEADER, 5_000);
    cluster.commit(wiped);
  }

  @Test
  void a_running_member_is_not_replaced_by_another_incarnation() {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    Configuration present = cluster.configuration();
    Member follower = cluster.member(cluster.others(leader).get(0)).member();
    Member other = new Member(follower.id(), 7, follower.address());
    MembersOperation change =
        cluster
            .simulator()
            .operations()
            .changeMembers(
                cluster.member(leader),
                present,
                present.withVoter(other),
                Duration.ofSeconds(5),
                Duration.ofSeconds(6));
    cluster.elapse(1_000);
    assertRefused(change, Refusal.STILL_RUNS);
    assertThat(cluster.configuration()).isEqualTo(present);
  }

  @Test
  void a_change_is_undone_when_its_entry_is_truncated() { // C03
    String old = cluster.awaitLeader();
    cluster.commit(old);
    Configuration before = cluster.configuration();
    cluster.join();
    cluster.isolate(old);
    MembersOperation change = cluster.changeMembers(old, "a", "b", "c", "d");
    cluster.elapse(50);
    assertThat(cluster.status(old).configuration()).isNotEqualTo(before);
    String next =
        cluster.awaitLeaderAmong(
            List.of("a", "b", "c").stream().filter(n -> !n.equals(old)).toList());
    cluster.commit(next);
    cluster.heal();
    cluster.awaitConverged();
    assertThat(cluster.status(old).configuration()).isEqualTo(before);
    assertThat(change.outcome()).isInstanceOf(MembershipOutcome.Unknown.class);
  }

  @Test
  void a_new_leader_completes_a_change_from_its_joint_configuration() { // C04
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.join();
    cluster.changeMembers(leader, "a", "b", "c", "d");
    awaitJoint();
    cluster.crash(leader);
    awaitVoters("a", "b", "c", "d");
    cluster.start(leader);
    cluster.awaitConverged();
  }

  @Test
  void a_removed_member_does_not_campaign_even_before_applying_its_removal() { // C07
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String removed = cluster.others(leader).get(0);
    cluster.holdStateMachine(removed);
    cluster.awaitChanged(cluster.changeMembers(leader, cluster.others(removed), List.of()));
    cluster.elapse(10);
    cluster.crash(leader);
    for (int i = 0; i < 100; i++) {
      cluster.elapse(100);
      assertThat(cluster.role(removed)).isEqualTo(RaftStatus.Role.FOLLOWER);
    }
  }

  @Test
  void an_acknowledgement_of_a_learner_commits_nothing() { // C08
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String d = cluster.join();
    String e = cluster.join();
    cluster.awaitChanged(cluster.changeMembers(leader, List.of("a", "b", "c"), List.of(d, e)));
    cluster.others(leader, d, e).forEach(cluster::crash);
    Operation alone = cluster.propose(leader);
    cluster.elapse(500);
    assertThat(alone.isCommitted()).isFalse();
  }

  @Test
  void a_new_member_does_not_become_a_voter_while_its_disk_hangs() { // C08
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String d = cluster.join();
    cluster.elapse(10);
    cluster.holdWrites(d);
    MembersOperation change = cluster.changeMembers(leader, "a", "b", "c", d);
    cluster.elapse(12_000);
    assertRefused(change, Refusal.NOT_CAUGHT_UP);
    assertThat(cluster.configuration().isVoter(cluster.member(d).id())).isFalse();
  }

  @Test
  void leadership_can_be_transferred_to_a_new_voter_that_has_caught_up() { // C09
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String d = cluster.join();
    cluster.elapse(2_000);
    assertThat(cluster.transfer(leader, d).outcome()).isNull();
    cluster.elapse(10);
    cluster.awaitChanged(cluster.changeMembers(leader, "a", "b", "c", d));
    TransferOperation transfer = cluster.transfer(leader, d);
    cluster.awaitRole(d, RaftStatus.Role.LEADER, 1_000);
    cluster.elapse(200);
    assertThat(transfer.outcome()).isInstanceOf(TransferOutcome.Transferred.class);
  }

  @Test
  void a_learner_is_not_handed_the_leadership() { // C09
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String d = cluster.join();
    cluster.awaitChanged(cluster.changeMembers(leader, List.of("a", "b", "c"), List.of(d)));
    TransferOperation transfer = cluster.transfer(leader, d);
    cluster.elapse(10);
    assertThat(transfer.outcome()).isInstanceOf(TransferOutcome.Refused.class);
  }

  @Test
  void a_learner_grants_pre_votes_but_they_do_not_count() { // ET-13
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String d = cluster.join();
    cluster.awaitChanged(cluster.changeMembers(leader, List.of("a", "b", "c"), List.of(d)));
    cluster.elapse(1_500);
    cluster.crash(leader);
    String alone = cluster.others(leader, d).get(0);
    cluster.crash(cluster.others(leader, d).get(1));
    cluster.elapse(10_000);
    assertThat(cluster.sent(d, PreVoteReply.class))
        .anyMatch(reply -> ((PreVoteReply) reply).verdict().granted());
    assertThat(cluster.role(alone)).isEqualTo(RaftStatus.Role.PRE_CANDIDATE);
    assertThat(cluster.role(d)).isEqualTo(RaftStatus.Role.FOLLOWER);
  }

  @Test
  void a_joint_configuration_waits_for_both_majorities() { // ET-6
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    String d = cluster.join();
    String e = cluster.join();
    String f = cluster.join();
    cluster.changeMembers(leader, d, e, f);
    awaitJoint();
    cluster.crash(e);
    cluster.crash(f);
    cluster.elapse(5_000);
    assertThat(cluster.configuration().isJoint()).isTrue();
    cluster.start(e);
    awaitVoters(d, e, f);
  }

  @Test
  void members_can_change_after_earlier_configurations_were_compacted() { // NU-4, RR-13
    NodeSettings small =
        new NodeSettings(
            Duration.ofMillis(100),
            Duration.ofMillis(1000),
            0.1,
            16,
            4096,
            4,
            1024,
            64 * 1024,
            8192,
            128);
    Cluster group = Cluster.of(3, small, 1);
    String leader = group.awaitLeader();
    for (int round = 0; round < 3; round++) {
      String joined = group.join();
      MembersOperation change =
          group.changeMembers(leader, List.of("a", "b", "c"), List.of(joined));
      group.awaitChanged(change);
      for (int i = 0; i < 100; i++) {
        group.commit(leader);
      }
      group.awaitConverged();
      assertThat(group.status(joined).snapshotIndex()).isPositive();
      group.restart(joined);
      group.awaitConverged();
      assertThat(group.status(joined).configuration()).isEqualTo(group.configuration());
    }
  }

  @Test
  void every_member_can_be_replaced_under_load_and_message_loss() { // C12
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.every(Duration.ofMillis(50), () -> cluster.members().forEach(this::proposeIfLeads));
    List<String> members = new ArrayList<>(cluster.members());
    for (String old : List.copyOf(members)) {
      String next = cluster.join();
      for (String one : cluster.members()) {
        for (String other : cluster.others(one)) {
          cluster
                  .simulator()
                  .network()
                  .link(cluster.member(one).index(), cluster.member(other).index())
                  .drop =
              0.05;
        }
      }
      members.remove(old);
      members.add(next);
      awaitReplaced(members);
      cluster.crash(old);
    }
    cluster.commit(cluster.awaitLeaderAmong(members));
  }

  private void proposeIfLeads(String name) {
    if (cluster.member(name).isLeader()) {
      cluster.propose(name);
    }
  }

  /** Retries the change until it succeeds, as an operator would. */
  private void awaitReplaced(List<String> members) {
    Configuration expected = cluster.configuration();
    MembersOperation[] change = {cluster.changeMembers(members.get(0), members, List.of())};
    cluster.await(
        "the members are " + members,
        Duration.ofSeconds(20),
        () -> {
          if (change[0].isDone() && !(change[0].outcome() instanceof MembershipOutcome.Changed)) {
            change[0] = cluster.changeMembers(members.get(0), members, List.of());
          }
          return !cluster.configuration().equals(expected)
              && change[0].outcome() instanceof MembershipOutcome.Changed;
        });
  }
}
