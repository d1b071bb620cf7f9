package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.testkit.InvariantViolation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Forges invalid statuses of a real member, and expects the matching invariant to be reported. */
@ExtendWith(QuietLog.class)
class StatusChecksTest {
  private static final String ALONE = "a";

  private final FullStackCluster cluster = FullStackCluster.of(1, 1, RegisterMachine::new);
  private final StatusChecks checks = new StatusChecks(cluster);
  private final RaftStatus valid = valid(cluster);

  /** Returns the status of a leader that has committed its first entry. */
  private static RaftStatus valid(FullStackCluster cluster) {
    CompletableFuture<RaftStatus> answer =
        cluster.group(cluster.awaitLeader()).status().toCompletableFuture();
    cluster.await("an answer", Duration.ofSeconds(1), answer::isDone);
    return answer.join();
  }

  private RaftStatus status(
      Role role, long term, long commit, long applied, long durable, long last, String reason) {
    return new RaftStatus(
        valid.group(),
        valid.node(),
        role,
        term,
        valid.leader(),
        commit,
        applied,
        durable,
        last,
        valid.firstIndex(),
        valid.snapshotIndex(),
        valid.configuration(),
        reason);
  }

  /** Returns a copy of the valid status with the given role, term and reason. */
  private RaftStatus as(Role role, long term, String reason) {
    return status(
        role,
        term,
        valid.commitIndex(),
        valid.appliedIndex(),
        valid.durableIndex(),
        valid.lastIndex(),
        reason);
  }

  /** Returns a copy of the valid status with the given indexes. */
  private RaftStatus at(long commit, long applied, long durable, long last) {
    return status(valid.role(), valid.term(), commit, applied, durable, last, valid.reason());
  }

  private void report(RaftStatus status) {
    checks.answered(ALONE, cluster.group(ALONE), 0, status);
  }

  private void expect(String invariant) {
    expect(invariant, cluster.world()::check);
  }

  private static void expect(String invariant, ThrowingCallable when) {
    assertThatThrownBy(when)
        .isInstanceOfSatisfying(
            InvariantViolation.class,
            violation ->
                assertThat(violation.invariant()).as(violation.getMessage()).isEqualTo(invariant));
  }

  @Test
  void a_valid_status_violates_no_invariant() {
    report(valid);
    report(valid);
    assertThatCode(cluster.world()::check).doesNotThrowAnyException();
  }

  @Test
  void a_decreasing_term_is_detected() {
    report(valid);
    report(as(Role.FOLLOWER, valid.term() - 1, ""));
    expect("I9 the term never falls");
  }

  @Test
  void a_decreasing_commit_index_is_detected() {
    report(valid);
    report(at(0, 0, valid.durableIndex(), valid.lastIndex()));
    expect("I8 commit never falls");
  }

  @Test
  void an_applied_index_above_the_commit_index_is_detected() {
    report(at(0, valid.appliedIndex(), valid.durableIndex(), valid.lastIndex()));
    expect("I8 snapshot <= applied <= commit <= last");
  }

  @Test
  void a_commit_index_above_the_last_index_is_detected() {
    report(at(valid.commitIndex(), valid.appliedIndex(), 0, valid.commitIndex() - 1));
    expect("I8 snapshot <= applied <= commit <= last");
  }

  @Test
  void a_durable_index_above_the_last_index_is_detected() {
    long last = valid.lastIndex();
    report(at(valid.commitIndex(), valid.appliedIndex(), last + 1, last));
    expect("I8 the durable index never exceeds the last index");
  }

  @Test
  void a_stale_applied_index_is_detected() {
    checks.answered(ALONE, cluster.group(ALONE), valid.appliedIndex() + 1, valid);
    expect("I8 the status shows the current applied index");
  }

  @Test
  void a_failure_without_a_cause_is_detected() {
    report(as(Role.FAILED, valid.term(), "its journal has stopped"));
    expect("I28 a failed member knows why");
  }

  @Test
  void a_failed_member_that_resumes_is_detected() {
    report(as(Role.FAILED, valid.term(), "its disk"));
    report(valid);
    expect("I28 a failed member stays so");
  }

  @Test
  void a_message_from_a_failed_member_is_detected() {
    FullStackCluster three = FullStackCluster.of(3, 1, RegisterMachine::new);
    String leader = three.awaitLeader();
    StatusChecks ofThree = new StatusChecks(three);
    ofThree.begin();
    three.elapse(Duration.ofMillis(50)); // statuses are polled at 0 and 200 ms
    ofThree.answered(leader, three.group(leader), 0, as(Role.FAILED, valid.term(), "its disk"));
    expect("I28 a failed member says nothing", () -> three.elapse(Duration.ofMillis(120)));
  }

  @Test
  void a_failed_member_may_only_send_results_committed_before_its_failure() {
    RaftStatus failed = as(Role.FAILED, valid.term(), "its disk");
    assertThat(StatusChecks.isKnownResult(result(failed.commitIndex()), failed)).isTrue();
    assertThat(StatusChecks.isKnownResult(result(failed.commitIndex() + 1), failed)).isFalse();
    ForwardReply unknown = new ForwardReply(1, 1, new Outcome.Indeterminate("its disk"));
    assertThat(StatusChecks.isKnownResult(unknown, failed)).isFalse();
  }

  private static ForwardReply result(long index) {
    return new ForwardReply(1, 1, new Outcome.Committed(index, new byte[0]));
  }
}
