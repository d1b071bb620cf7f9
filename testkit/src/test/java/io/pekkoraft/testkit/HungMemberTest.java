package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests groups in which disks or state machines hang or are slow. */
@Tag("slow")
class HungMemberTest {
  private static final Duration GAP = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** As {@link Cluster#SETTINGS}, with a log that is full after 50 commands. */
  private static final NodeSettings SETTINGS =
      new NodeSettings(
          Duration.ofMillis(100),
          Duration.ofMillis(1000),
          0.1,
          16,
          4096,
          4,
          1024,
          64 * 1024,
          32 * 1024,
          128);

  private final Cluster cluster = Cluster.of(3, SETTINGS, 1);
  private final List<Operation> operations = new ArrayList<>();
  private int next;
  private long committedNanos;
  private long longestNanos;

  private void write() {
    String leader = cluster.leader();
    if (leader != null) {
      operations.add(
          cluster.simulator().operations().propose(cluster.member(leader), 500, TIMEOUT));
    }
  }

  /** Returns the longest time so far without a successful write. */
  private Duration longestGap() {
    return Duration.ofNanos(longestNanos);
  }

  private void startWriting() {
    committedNanos = cluster.now().toNanos();
    cluster.every(GAP, this::write);
    cluster.every(GAP, this::measureGap);
    cluster.elapse(2_000);
  }

  private void measureGap() {
    long now = cluster.now().toNanos();
    while (next < operations.size() && operations.get(next).outcome() != null) {
      if (operations.get(next).isCommitted()) {
        committedNanos = now;
      }
      next++;
    }
    longestNanos = Math.max(longestNanos, now - committedNanos);
  }

  @Test
  void a_leader_whose_disk_hangs_hands_over_and_no_write_is_refused() {
    String leader = cluster.awaitLeader();
    startWriting();
    cluster.holdWrites(leader);
    cluster.elapse(60_000);
    assertThat(longestGap()).isLessThan(Duration.ofMillis(500));
    assertThat(operations.subList(0, next)).allMatch(Operation::isCommitted);
    assertThat(cluster.leader()).isNotEqualTo(leader);
    assertThat(cluster.status(leader).reason()).contains("the disk has not finished a write for");

    cluster.releaseWrites(leader);
    cluster.elapse(5_000);
    assertThat(cluster.role(leader)).isEqualTo(Role.FOLLOWER);
    assertThat(cluster.status(leader).reason()).isEmpty();
  }

  @Test
  void a_leader_whose_state_machine_hangs_hands_over_and_writes_go_on() {
    String leader = cluster.awaitLeader();
    startWriting();
    cluster.holdStateMachine(leader);
    cluster.elapse(60_000);
    assertThat(longestGap()).isLessThan(Duration.ofSeconds(12));
    assertThat(cluster.leader()).isNotEqualTo(leader);
    assertThat(cluster.status(leader).reason()).contains("the state machine has applied nothing");

    cluster.releaseStateMachine(leader);
    cluster.elapse(5_000);
    assertThat(cluster.status(leader).reason()).isEmpty();
  }

  /**
   * Restoring a large state is slow. The status must name the restore as the cause of the delay,
   * and not the state machine's {@code apply}.
   */
  @Test
  void a_member_that_takes_long_to_restore_a_snapshot_says_so() {
    String follower = cluster.others(cluster.awaitLeader()).get(0);
    cluster.isolate(follower);
    startWriting();
    cluster.elapse(5_000);
    cluster.holdStateMachine(follower);
    cluster.heal();
    cluster.elapse(15_000);
    assertThat(cluster.status(follower).reason())
        .contains("has yet to restore the snapshot up to entry");
  }

  /**
   * The leader has applied every committed entry, so its state machine is not behind. But the
   * leader cannot free space in its log until the state machine writes a snapshot.
   */
  @Test
  void a_leader_with_a_full_log_hands_over_if_its_snapshot_hangs() {
    String leader = cluster.awaitLeader();
    cluster.member(leader).disk().trouble().refusesSnapshots = true;
    startWriting();
    cluster.await(
        "its log is full",
        Duration.ofSeconds(60),
        () ->
            operations.stream()
                .anyMatch(operation -> operation.outcome() instanceof Outcome.Overloaded));
    cluster.holdStateMachine(leader);
    cluster.member(leader).disk().trouble().refusesSnapshots = false;
    cluster.elapse(10_000);
    assertThat(cluster.leader()).isNotEqualTo(leader);
    assertThat(longestGap()).isLessThan(Duration.ofSeconds(4));
    assertThat(cluster.status(leader).reason()).contains("the state machine");
  }

  @Test
  void a_member_whose_disk_hangs_asks_for_no_votes() {
    String leader = cluster.awaitLeader();
    String hung = cluster.others(leader).get(0);
    cluster.holdWrites(hung);
    cluster.commit(leader);
    cluster.elapse(2_000);
    cluster.crash(leader);
    cluster.elapse(20_000);
    assertThat(cluster.role(hung)).isNotEqualTo(Role.CANDIDATE);
    assertThat(cluster.simulator().node(NodeId.of(hung)).disk().hardState().term())
        .isLessThanOrEqualTo(1);
    cluster.releaseWrites(hung);
    cluster.awaitLeaderAmong(cluster.others(leader));
  }

  /**
   * One member lacks an entry, and another cannot vote because its disk hangs. So only the third
   * member can win, and it needs the vote of the lagging member.
   */
  @Test
  void an_up_to_date_member_wins_although_a_lagging_member_campaigns_more_often() {
    String able = cluster.awaitLeader();
    String behind = cluster.others(able).get(0);
    String hung = cluster.others(able).get(1);
    cluster.isolate(able);
    cluster.propose(able);
    cluster.elapse(20);
    cluster.members().forEach(cluster::crash);
    cluster.heal();
    NodeSettings hasty = SETTINGS.with(Duration.ofMillis(50), Duration.ofMillis(200));
    cluster
        .simulator()
        .options()
        .giveSettings(node -> node.id().equals(NodeId.of(behind)) ? hasty : SETTINGS);
    cluster.members().forEach(cluster::start);
    cluster.holdWrites(hung);
    cluster.await("it leads", Duration.ofSeconds(5), () -> able.equals(cluster.leader()));
  }

  /** Slows a member's state machine down, so that its backlog keeps growing. */
  private void slow(String name) {
    cluster.member(name).running().slowApply(1_000_000, 100_000_000);
  }

  /**
   * Asserts that the member's log is bounded. The bound is four times the log's size limit, plus
   * the size of two appends.
   */
  private void requireBounded(String name) {
    assertThat(cluster.member(name).state().log().retainedBytes())
        .isLessThan(4 * SETTINGS.retainedLogBytes() + 2L * SETTINGS.maxAppendBytes());
  }

  @Test
  void a_follower_with_a_slow_state_machine_keeps_a_bounded_backlog() {
    String leader = cluster.awaitLeader();
    String slow = cluster.others(leader).get(0);
    slow(slow);
    startWriting();
    cluster.every(GAP, () -> requireBounded(slow));
    cluster.await(
        "the status reports the backlog",
        Duration.ofSeconds(60),
        () -> cluster.status(slow).reason().contains("entries behind, and the log has no"));
    cluster.elapse(60_000);
    assertThat(operations.subList(0, next)).allMatch(Operation::isCommitted);
    assertThat(cluster.highestTerm()).isEqualTo(1);

    cluster.member(slow).running().slowApply(1, Long.MAX_VALUE);
    cluster.elapse(5_000);
    assertThat(cluster.status(slow).reason()).isEmpty();
    assertThat(cluster.status(slow).appliedIndex())
        .isGreaterThan(cluster.status(leader).appliedIndex() - 10);
  }

  /** The followers keep answering heartbeats, and the leader rejects excess commands. */
  @Test
  void slow_followers_throttle_the_group_without_causing_an_election() {
    String leader = cluster.awaitLeader();
    cluster.others(leader).forEach(this::slow);
    startWriting();
    cluster.every(GAP, () -> cluster.members().forEach(this::requireBounded));
    cluster.elapse(60_000);
    assertThat(operations).anyMatch(operation -> !operation.isCommitted());
    long before = cluster.status(leader).commitIndex();
    cluster.elapse(30_000);
    assertThat(cluster.status(leader).commitIndex()).isGreaterThan(before);
    assertThat(cluster.leader()).isEqualTo(leader);
    assertThat(cluster.highestTerm()).isEqualTo(1);
  }

  @Test
  void the_leader_stays_if_all_members_hang() {
    String leader = cluster.awaitLeader();
    startWriting();
    cluster.members().forEach(cluster::holdStateMachine);
    cluster.elapse(30_000);
    cluster.members().forEach(cluster::holdWrites);
    cluster.elapse(30_000);
    assertThat(cluster.leader()).isEqualTo(leader);
    assertThat(cluster.highestTerm()).isEqualTo(1);
  }

  @Test
  void the_leader_stays_if_all_disks_are_slow() {
    String leader = cluster.awaitLeader();
    startWriting();
    cluster.members().forEach(name -> cluster.slowDisk(name, 1_000_000));
    cluster.elapse(60_000);
    assertThat(cluster.leader()).isEqualTo(leader);
    assertThat(cluster.highestTerm()).isEqualTo(1);
  }
}
