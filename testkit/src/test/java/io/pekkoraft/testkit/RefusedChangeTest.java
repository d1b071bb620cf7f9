package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.api.MembershipOutcome.Refused;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests the conditions under which a membership change is refused, and checks that a refused change
 * has no effect.
 */
class RefusedChangeTest {
  private final Cluster cluster = Cluster.of(3);
  private final String leader = cluster.awaitLeader();
  private final String one = cluster.others(leader).get(0);
  private final String other = cluster.others(leader).get(1);

  private MembersOperation ask(Configuration expected, Configuration wanted, long patienceMillis) {
    return cluster
        .simulator()
        .operations()
        .changeMembers(
            cluster.member(leader),
            expected,
            wanted,
            Duration.ofMillis(patienceMillis),
            Duration.ofSeconds(30));
  }

  private MembershipOutcome outcome(MembersOperation change) {
    cluster.await("an answer", Duration.ofSeconds(31), () -> change.outcome() != null);
    return Objects.requireNonNull(change.outcome());
  }

  @Test
  void a_change_and_its_retry_have_an_unknown_outcome_while_the_last_entry_is_uncommitted() {
    cluster.commit(leader);
    Configuration all = cluster.configuration();
    Configuration two = all.without(NodeId.of(one));
    MembersOperation removal = ask(all, two, 500);
    cluster.await(
        "the last entry is appended",
        Duration.ofSeconds(1),
        () -> cluster.member(leader).state().configuration().isSameAs(two));
    cluster.holdWrites(other);

    assertThat(outcome(removal)).isInstanceOf(MembershipOutcome.Unknown.class);
    assertThat(outcome(ask(all, two, 500))).isInstanceOf(MembershipOutcome.Unknown.class);

    cluster.releaseWrites(other);
    assertThat(outcome(ask(all, two, 500))).isInstanceOf(MembershipOutcome.Changed.class);
  }

  @Test
  void a_half_finished_replacement_is_reported_as_unknown_rather_than_refused() {
    cluster.commit(leader);
    cluster.crash(one);
    cluster.wipe(one);
    Configuration all = cluster.configuration();

    MembersOperation replacement = ask(all, all.withVoter(cluster.member(one).member()), 5_000);

    assertThat(outcome(replacement)).isInstanceOf(MembershipOutcome.Unknown.class);
    assertThat(cluster.configuration().isVoter(NodeId.of(one))).isFalse();
  }

  @Test
  void a_removal_is_refused_if_the_new_majority_would_depend_on_a_hung_disk() {
    cluster.commit(leader);
    cluster.holdWrites(other);
    cluster.commit(leader);
    cluster.elapse(60_000);
    Configuration all = cluster.configuration();

    assertThat(outcome(ask(all, all.without(NodeId.of(one)), 10_000)))
        .isInstanceOfSatisfying(
            Refused.class,
            refused -> {
              assertThat(refused.why()).isEqualTo(Refusal.NO_LIVE_MAJORITY);
              assertThat(refused.explanation()).contains("[" + other + "]");
            });
    cluster.commit(leader);

    assertThat(outcome(ask(all, all.without(NodeId.of(other)), 10_000)))
        .as("the member with the hung disk can be removed")
        .isInstanceOf(MembershipOutcome.Changed.class);
  }

  @Test
  void a_removal_is_refused_if_a_remaining_followers_disk_hung_while_idle() {
    cluster.commit(leader);
    cluster.elapse(5_000);
    cluster.holdWrites(other);

    requireRemovalRefused();
  }

  @Test
  void a_removal_is_refused_if_the_leaders_disk_hung_while_idle() {
    cluster.commit(leader);
    cluster.elapse(5_000);
    cluster.holdWrites(leader);

    requireRemovalRefused();
  }

  @Test
  void a_removal_is_refused_if_the_new_majority_needs_a_member_whose_next_write_fails() {
    cluster.commit(leader);
    cluster.elapse(5_000);
    cluster.failNextWrite(other);

    requireRemovalRefused();
  }

  private void requireRemovalRefused() {
    Configuration all = cluster.configuration();
    assertThat(outcome(ask(all, all.without(NodeId.of(one)), 10_000)))
        .isInstanceOfSatisfying(
            Refused.class,
            refused -> assertThat(refused.why()).isEqualTo(Refusal.NO_LIVE_MAJORITY));
    cluster.commit(leader);
  }

  @Test
  void members_with_slow_disks_under_load_do_not_cause_a_refusal() {
    cluster.commit(leader);
    cluster
        .others(leader)
        .forEach(name -> cluster.member(name).running().storage().slowDisk(1000, 150_000_000));
    cluster.every(Duration.ofMillis(20), () -> cluster.propose(leader));
    String newcomer = cluster.join();
    cluster.isolate(newcomer);
    MembersOperation change =
        ask(
            cluster.configuration(),
            cluster.configuration().withVoter(cluster.member(newcomer).member()),
            20_000);
    cluster.elapse(4_000);
    cluster.heal();

    assertThat(outcome(change)).isInstanceOf(MembershipOutcome.Changed.class);
  }
}
