package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.testkit.engine.SkipOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * When the state machine throws, a member stops applying commands but still takes part in Raft. It
 * applies commands again after it has fetched another member's state, or after an operator has
 * committed a <em>skip</em>: an entry that tells all members to leave out the poisoned command.
 */
class PoisonedCommandTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final Cluster cluster = Cluster.of(3);

  private Operation propose(String member) {
    return cluster.simulator().operations().propose(cluster.member(member), 16, TIMEOUT);
  }

  private Outcome answer(Operation operation) {
    cluster.await("an answer", TIMEOUT, () -> operation.outcome() != null);
    return Objects.requireNonNull(operation.outcome());
  }

  /** Proposes a command that throws on one member, or on all members if {@code only} is null. */
  private Operation poison(String through, @Nullable String only) {
    Operation operation = propose(through);
    cluster.simulator().poison().add(operation.id(), only == null ? null : cluster.member(only));
    return operation;
  }

  private @Nullable StoppedApplying stopped(String member) {
    return cluster.status(member).stopped();
  }

  private Outcome skip(String through, long index, long hash) {
    SkipOperation operation =
        cluster
            .simulator()
            .operations()
            .skip(cluster.member(through), new SkippedEntry(index, hash), TIMEOUT);
    return answer(operation);
  }

  private Outcome answer(SkipOperation operation) {
    cluster.await("an answer", TIMEOUT, () -> operation.outcome() != null);
    return Objects.requireNonNull(operation.outcome());
  }

  private StoppedApplying awaitAllStopped() {
    cluster.await(
        "all have stopped",
        TIMEOUT,
        () -> cluster.members().stream().allMatch(member -> stopped(member) != null));
    cluster.elapse(500); // until the leader knows the members' snapshot indexes
    return Objects.requireNonNull(stopped("a"));
  }

  @Test
  void members_that_cannot_apply_a_command_go_on_voting_until_it_is_skipped() {
    String leader = cluster.awaitLeader();
    assertThat(answer(propose(leader))).isInstanceOf(Outcome.Committed.class);
    assertThat(answer(poison(leader, null)))
        .isInstanceOf(Outcome.Indeterminate.class)
        .asString()
        .contains("no code for");
    StoppedApplying stopped = awaitAllStopped();
    assertThat(stopped.toString())
        .contains("RaftGroup.skip", "POST /skip", "docs/operations/poisoned-command.md");
    assertThat(cluster.role(leader)).isEqualTo(RaftStatus.Role.LEADER);
    assertThat(answer(propose(leader)))
        .isInstanceOf(Outcome.MemberFailed.class)
        .asString()
        .contains("no code for", stopped.hash());

    cluster.crash(leader);
    String next = cluster.awaitLeaderAmong(cluster.others(leader));
    cluster.start(leader);
    cluster.elapse(5000);
    assertThat(awaitAllStopped().index()).isEqualTo(stopped.index());

    assertThat(skip(leader, stopped.index(), stopped.chainHash()))
        .isInstanceOf(Outcome.Committed.class);
    assertThat(answer(propose(next))).isInstanceOf(Outcome.Committed.class);
    cluster.awaitConverged();
    assertThat(cluster.members()).allMatch(member -> stopped(member) == null);
  }

  /**
   * The forwarding follower and the leader both report the cause, so the outcome could easily
   * contain it twice.
   */
  @Test
  void the_outcome_of_a_forwarded_command_mentions_the_cause_only_once() {
    String follower = cluster.others(cluster.awaitLeader()).get(0);
    cluster.awaitConverged();
    assertThat(answer(poison(follower, null)))
        .isInstanceOf(Outcome.Indeterminate.class)
        .asString()
        .containsOnlyOnce("no code for")
        .containsOnlyOnce("not applied");
  }

  private void assertAllApplyAgain() {
    cluster.await(
        "nobody is stopped",
        Duration.ofSeconds(20),
        () -> cluster.members().stream().allMatch(member -> stopped(member) == null));
    assertThat(answer(propose(cluster.awaitLeader()))).isInstanceOf(Outcome.Committed.class);
    cluster.awaitConverged();
  }

  @Test
  void two_poisoned_commands_are_skipped_separately() {
    String leader = cluster.awaitLeader();
    Operation first = poison(leader, null);
    Operation between = propose(leader);
    Operation second = poison(leader, null);
    answer(first);
    answer(between);
    answer(second);
    StoppedApplying one = awaitAllStopped();
    assertThat(skip(leader, one.index(), one.chainHash())).isInstanceOf(Outcome.Committed.class);
    cluster.await(
        "all have gone on to the next poisoned command",
        TIMEOUT,
        () -> cluster.members().stream().allMatch(member -> isStoppedAfter(member, one.index())));
    StoppedApplying two = awaitAllStopped();
    assertThat(two.index()).isEqualTo(one.index() + 2);
    assertThat(skip(leader, two.index(), two.chainHash())).isInstanceOf(Outcome.Committed.class);
    assertThat(skip(leader, one.index(), one.chainHash())).isInstanceOf(Outcome.Rejected.class);
    assertAllApplyAgain();
  }

  /** The first skip entry is committed while the second is still uncommitted. */
  @Test
  void two_commands_can_be_skipped_concurrently() {
    String leader = cluster.awaitLeader();
    List<SkipOperation> skips = new ArrayList<>();
    long first = ((Outcome.Committed) answer(propose(leader))).index();
    answer(propose(leader));
    cluster.awaitConverged();
    cluster.elapse(500); // until the leader knows the members' snapshot indexes
    for (long index = first; index <= first + 1; index++) {
      long hash = cluster.member(leader).state().log().hashAt(index);
      SkippedEntry skipped = new SkippedEntry(index, hash);
      skips.add(cluster.simulator().operations().skip(cluster.member(leader), skipped, TIMEOUT));
      cluster.elapse(1);
    }
    assertThat(skips).allMatch(skip -> answer(skip) instanceof Outcome.Committed);
    cluster.awaitConverged();
  }

  private boolean isStoppedAfter(String member, long index) {
    StoppedApplying stopped = stopped(member);
    return stopped != null && stopped.index() > index;
  }

  /**
   * One follower has the skip entry when the leader crashes. That follower becomes the next leader
   * and commits the entry.
   */
  @Test
  void a_skip_takes_effect_even_if_the_leader_crashes_before_committing_it() {
    String leader = cluster.awaitLeader();
    answer(poison(leader, null));
    StoppedApplying stopped = awaitAllStopped();
    String successor = cluster.others(leader).get(0);
    String other = cluster.others(leader).get(1);
    cluster.isolate(other);
    cluster.cutOneWay(successor, leader);
    long last = cluster.status(leader).lastIndex();
    SkipOperation skip =
        cluster
            .simulator()
            .operations()
            .skip(
                cluster.member(leader),
                new SkippedEntry(stopped.index(), stopped.chainHash()),
                TIMEOUT);
    cluster.await(
        "the successor has the entry", TIMEOUT, () -> cluster.status(successor).lastIndex() > last);
    cluster.elapse(50); // until the successor has flushed the entry
    assertThat(cluster.status(leader).commitIndex()).isEqualTo(last);
    cluster.crash(leader);
    cluster.heal();
    assertThat(cluster.awaitLeaderAmong(cluster.others(leader))).isEqualTo(successor);
    cluster.start(leader);
    assertAllApplyAgain();
    assertThat(answer(skip)).isInstanceOf(Outcome.Indeterminate.class);
    assertThat(skip(successor, stopped.index(), stopped.chainHash()))
        .isInstanceOf(Outcome.Rejected.class)
        .asString()
        .contains("skipped already");
  }

  @Test
  void a_leader_that_alone_fails_on_a_command_hands_over_and_fetches_the_state() {
    String leader = cluster.awaitLeader();
    assertThat(answer(poison(leader, leader))).isInstanceOf(Outcome.Indeterminate.class);
    assertThat(cluster.awaitLeaderAmong(cluster.others(leader))).isNotEqualTo(leader);
    assertAllApplyAgain();
  }

  @Test
  void a_member_fetches_a_state_without_backoff_after_a_long_healthy_period() {
    String leader = cluster.awaitLeader();
    String member = cluster.others(leader).get(0);
    for (int trouble = 0; trouble < 5; trouble++) {
      answer(poison(leader, member));
      cluster.await("the member stops applying", TIMEOUT, () -> stopped(member) != null);
      cluster.await("it goes on", TIMEOUT, () -> stopped(member) == null);
      cluster.elapse(Duration.ofSeconds(15));
    }
  }

  /**
   * A command can be skipped only if a majority of the members have not yet included it in a
   * snapshot. Here, the leader and the isolated member form that majority.
   */
  @Test
  void a_member_whose_snapshot_includes_the_skipped_command_fetches_a_state() {
    String leader = cluster.awaitLeader();
    String holds = cluster.others(leader).get(0);
    String away = cluster.others(leader).get(1);
    long index = ((Outcome.Committed) answer(propose(leader))).index();
    cluster.awaitConverged();
    cluster.isolate(away);
    cluster.member(holds).running().takeSnapshot();
    cluster.await(
        "the snapshot is taken", TIMEOUT, () -> cluster.status(holds).snapshotIndex() >= index);
    cluster.elapse(500);
    long hash = cluster.member(leader).state().log().hashAt(index);
    assertThat(skip(leader, index, hash)).isInstanceOf(Outcome.Committed.class);
    cluster.await(
        "the member with the snapshot stops applying", TIMEOUT, () -> stopped(holds) != null);
    cluster.heal();
    assertAllApplyAgain();
  }

  /**
   * The follower that forwarded the command is cut off. When it returns, it learns both that the
   * command is committed and that it is skipped.
   */
  @Test
  void a_pending_request_is_rejected_when_its_command_is_skipped() {
    String leader = cluster.awaitLeader();
    String away = cluster.others(leader).get(0);
    String other = cluster.others(leader).get(1);
    cluster.elapse(500); // until the leader knows the members' snapshot indexes
    cluster.holdWrites(other);
    Operation operation = propose(away);
    long index = cluster.status(leader).lastIndex() + 1;
    cluster.await(
        "the leader has the entry", TIMEOUT, () -> cluster.status(leader).lastIndex() == index);
    cluster.cutOneWay(away, leader);
    cluster.await(
        "the forwarding member has the entry",
        TIMEOUT,
        () -> cluster.status(away).lastIndex() == index);
    cluster.isolate(away);
    cluster.releaseWrites(other);
    cluster.await(
        "the command is committed", TIMEOUT, () -> cluster.status(leader).commitIndex() == index);
    long hash = cluster.member(leader).state().log().hashAt(index);
    assertThat(skip(leader, index, hash)).isInstanceOf(Outcome.Committed.class);
    cluster.heal();
    assertThat(answer(operation))
        .isInstanceOf(Outcome.Rejected.class)
        .asString()
        .contains("skipped on all members");
    assertAllApplyAgain();
  }

  private void askForSnapshot(String member) {
    cluster
        .member(member)
        .deliver(
            new NodeCommand.TakeSnapshot(
                false, null, 0, 0, false, 0, begun -> {}, taken -> {}, why -> {}));
  }

  /**
   * The member is asked for a snapshot, which it cannot take because its state machine throws. The
   * state machine is held back, so it reports the exception only after the member has received a
   * snapshot from another member.
   */
  @Test
  void a_snapshot_prevented_by_an_exception_does_not_block_later_snapshots() {
    String leader = cluster.awaitLeader();
    String member = cluster.others(leader).get(0);
    cluster.awaitConverged();
    cluster.holdStateMachine(member);
    answer(poison(leader, member));
    cluster.elapse(500);
    askForSnapshot(member);
    cluster.isolate(member);
    while (cluster.status(leader).firstIndex() < 10) {
      answer(cluster.simulator().operations().propose(cluster.member(leader), 1000, TIMEOUT));
    }
    cluster.heal();
    cluster.await(
        "it is sent a snapshot", TIMEOUT, () -> cluster.status(member).snapshotIndex() > 0);
    cluster.releaseStateMachine(member);
    assertAllApplyAgain();

    cluster.elapse(500);
    askForSnapshot(member);
    long last = cluster.appliedIndex(member);
    cluster.await(
        "it writes a snapshot", TIMEOUT, () -> cluster.status(member).snapshotIndex() >= last);
  }
}
