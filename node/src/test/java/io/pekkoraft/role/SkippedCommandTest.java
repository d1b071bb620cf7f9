package io.pekkoraft.role;

import static io.pekkoraft.role.LeadershipTest.leadership;
import static io.pekkoraft.role.LeadershipTest.leading;
import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static io.pekkoraft.role.replication.ReplicationTest.accept;
import static io.pekkoraft.role.replication.ReplicationTest.heartbeatReply;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.LocalFailure;
import io.pekkoraft.machine.UnreadableCommandException;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that the state is rolled back and rebuilt when a {@code SKIP} entry tells the members to
 * skip a command that they have already applied.
 */
class SkippedCommandTest {

  private static void skip(RoleUnderTest leader, long index) {
    leader.from(B, heartbeatReply(2, leader.ports.now, index, index));
    byte[] entry = new SkippedEntry(index, leader.state().log().hashAt(index)).toPayload();
    leader.deliver(
        new NodeCommand.Proposals(List.of(new OutcomeTest.Request(LogEntry.Kind.SKIP, entry, 0))));
    accept(leader, B);
    leader.persistAll();
  }

  @Test
  void after_a_rollback_the_lease_is_withheld_until_the_state_has_caught_up() {
    RoleUnderTest leader = leading();
    OutcomeTest.propose(leader, 1);
    accept(leader, B);
    leader.persistAll();
    leader.deliver(new NodeCommand.Applied(3));
    Leadership before = leadership(leader);

    skip(leader, 1);
    assertThat(leader.ports.restored).hasSize(1);
    assertThat(before.isOver()).isTrue();

    leader.deliver(new NodeCommand.Applied(0));
    leader.deliver(new NodeCommand.Applied(2)); // entry 2 is of this term; the log ends at 4
    assertThat(leader.ports.leadership()).isNull();
    leader.deliver(new NodeCommand.Applied(4));
    assertThat(leadership(leader).term()).isEqualTo(2);
    assertThat(leadership(leader).holds(leader.ports.now)).isTrue();
  }

  @Test
  void a_rollback_withholds_the_lease_even_if_nothing_was_applied_since_the_snapshot() {
    RoleUnderTest leader = leading();
    leader.deliver(new NodeCommand.SnapshotTaken(2, "snapshot-2", /* length= */ 10, "hash-2"));
    OutcomeTest.propose(leader, 1);
    accept(leader, B);
    leader.persistAll();
    leader.deliver(new NodeCommand.StateMachineFailed(3, new IllegalStateException("no code")));
    skip(leader, 3);
    assertThat(leader.ports.restored).hasSize(1);

    leader.fire(Timeout.HEARTBEAT);
    assertThat(leader.ports.leadership()).isNull();
    leader.deliver(new NodeCommand.Applied(2));
    assertThat(leadership(leader).term()).isEqualTo(2);
  }

  // --- a follower with three commands, and a fourth entry that skips the first command

  private static final LogEntry[] LOG = skippingTheFirst(terms(1, 1, 1));

  private static LogEntry[] skippingTheFirst(LogEntry... commands) {
    LogEntry last = commands[commands.length - 1];
    byte[] first = new SkippedEntry(1, commands[0].hash()).toPayload();
    LogEntry[] log = Arrays.copyOf(commands, commands.length + 1);
    log[commands.length] =
        LogEntry.following(last.hash(), last.index() + 1, 1, LogEntry.Kind.SKIP, first);
    return log;
  }

  /** Returns a follower that is applying the three commands, which exceed its log budget. */
  private static RoleUnderTest applying() {
    RoleUnderTest node =
        RoleUnderTest.recovered(
            new RoleUnderTest(RoleUnderTest.settings(16, 200), 0, "a", "b", "c"), 1);
    node.from(B, appendEntries(1, slice(LOG, 0, 3)).commitIndex(3));
    node.persistAll();
    assertThat(node.ports.applied).hasSize(3);
    return node;
  }

  private static void appendSkip(RoleUnderTest node, long commitIndex) {
    node.from(B, appendEntries(1, slice(LOG, 3, 4)).commitIndex(commitIndex));
    node.persistAll();
  }

  @Test
  void a_rollback_waits_until_the_state_machine_has_applied_the_entries_that_it_was_given() {
    RoleUnderTest node = applying();
    appendSkip(node, 4);
    assertThat(node.ports.restored).isEmpty();
    node.deliver(new NodeCommand.Applied(3));
    assertThat(node.ports.restored).hasSize(1);
  }

  @Test
  void no_snapshot_is_taken_while_the_skip_of_an_applied_command_is_pending() {
    RoleUnderTest node = applying();
    appendSkip(node, 3);
    node.deliver(new NodeCommand.Applied(3));
    assertThat(node.ports.snapshotsAskedFor).isZero();

    node.from(B, heartbeat(1).commitIndex(4));
    node.deliver(new NodeCommand.Applied(0));
    node.deliver(new NodeCommand.Applied(4));
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
  }

  @Test
  void a_snapshot_that_was_begun_before_the_skip_is_discarded() {
    RoleUnderTest node = applying();
    node.deliver(new NodeCommand.Applied(3));
    assertThat(node.ports.snapshotsAskedFor).isEqualTo(1);
    appendSkip(node, 3);
    node.deliver(new NodeCommand.SnapshotTaken(3, "snapshot-3", /* length= */ 10, "hash-3"));
    assertThat(node.state().snapshotIndex()).isZero();
  }

  @Test
  void the_status_advises_against_a_skip_after_a_local_disk_failure() {
    final class DiskFull extends RuntimeException implements LocalFailure {
      private static final long serialVersionUID = 1;
    }
    RoleUnderTest node = applying();
    node.deliver(new NodeCommand.StateMachineFailed(1, new DiskFull()));
    List<String> reasons = new ArrayList<>();
    node.deliver(new NodeCommand.GetStatus(status -> reasons.add(status.reason())));
    assertThat(reasons.get(0)).contains("do not skip it").doesNotContain("RaftGroup.skip");
  }

  private static String reasonAfter(long index, Throwable failure) {
    RoleUnderTest node = applying();
    node.deliver(new NodeCommand.StateMachineFailed(index, failure));
    List<String> reasons = new ArrayList<>();
    node.deliver(new NodeCommand.GetStatus(status -> reasons.add(status.reason())));
    return reasons.get(0);
  }

  @Test
  void the_status_advises_the_rollout_and_no_skip_for_an_unreadable_command_or_state() {
    assertThat(reasonAfter(1, new UnreadableCommandException("no such constant", null)))
        .contains("no such constant; if you have just changed the code", "go on with the rollout")
        .contains("supports the version in force", "sender's code and configuration", "Do not skip")
        .doesNotContain("RaftGroup.skip");
    assertThat(reasonAfter(0, new IOException("no such constant")))
        .contains("cannot restore its state", "go on with the rollout")
        .doesNotContain("skip");
  }

  @Test
  void the_status_offers_a_skip_only_for_a_command_that_no_build_can_apply() {
    assertThat(reasonAfter(1, new IllegalStateException("a bug")))
        .containsSubsequence("go on with the rollout", "If no build can apply", "RaftGroup.skip");
  }

  @Test
  void a_long_cause_leaves_room_for_the_advice_in_a_reason_that_goes_to_another_process() {
    assertThat(reasonAfter(1, new IllegalStateException("CONSTANT, ".repeat(500))))
        .endsWith("poisoned-command.md)")
        .hasSizeLessThanOrEqualTo(Limits.MAX_REASON_BYTES / 3);
  }

  private static final class StoreFull extends IOException implements LocalFailure {
    private static final long serialVersionUID = 1;

    StoreFull() {
      super("No space left on device");
    }
  }

  private static List<Outcome> skipAfter(Throwable failure, RoleUnderTest node) {
    node.deliver(new NodeCommand.StateMachineFailed(3, failure));
    byte[] entry = new SkippedEntry(3, node.state().log().hashAt(3)).toPayload();
    var request = new OutcomeTest.Request(LogEntry.Kind.SKIP, entry, 0);
    node.deliver(new NodeCommand.Proposals(List.of(request)));
    return request.outcomes;
  }

  private static RoleUnderTest leadingWithCommand() {
    RoleUnderTest leader = leading();
    OutcomeTest.propose(leader, 1);
    accept(leader, B);
    leader.persistAll();
    leader.from(B, heartbeatReply(2, leader.ports.now, 3, 3));
    return leader;
  }

  @Test
  void a_command_that_failed_because_the_store_was_full_cannot_be_skipped() {
    for (RoleUnderTest node : List.of(applying(), leadingWithCommand())) {
      assertThat(skipAfter(new StoreFull(), node))
          .singleElement()
          .isInstanceOf(Outcome.Rejected.class)
          .asString()
          .contains("free some space", "do not skip it");
      assertThat(node.state().log().skips()).isEmpty();
    }
  }

  @Test
  void a_full_disk_error_that_is_not_marked_as_a_local_failure_allows_a_skip() {
    RoleUnderTest leader = leadingWithCommand();
    assertThat(skipAfter(new IOException("No space left on device"), leader)).isEmpty();
    assertThat(leader.state().log().skips()).hasSize(1);
  }

  @Test
  void a_skip_resets_the_backoff_for_snapshot_requests() {
    RoleUnderTest node = applying();
    node.deliver(new NodeCommand.StateMachineFailed(1, new IllegalStateException("no code")));
    appendSkip(node, 4);
    node.deliver(new NodeCommand.Applied(0));
    node.deliver(new NodeCommand.StateMachineFailed(2, new IllegalStateException("disk full")));
    node.from(B, heartbeat(1).commitIndex(4));
    assertThat(node.lastTo(B, HeartbeatReply.class).awaitsStateAt()).isEqualTo(2);
  }
}
