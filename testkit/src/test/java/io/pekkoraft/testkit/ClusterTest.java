package io.pekkoraft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.testkit.workload.HashStateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the public methods of {@link Cluster}, and their error messages. */
class ClusterTest {
  private static final byte[] ONE = {1};

  private final Cluster cluster = RaftTestKit.of(Ledger::new).start();

  private long call(String member) {
    return ByteBuffer.wrap(cluster.call(member, ONE)).getLong();
  }

  private long total(String member) {
    return cluster.stateMachine(member, Ledger.class).total();
  }

  @Test
  void a_reply_larger_than_a_frame_arrives_promptly_through_any_member() {
    byte[] large = new byte[2 << 20];
    Cluster group =
        RaftTestKit.of(() ->
                new Ledger() {
                  @Override
                  public byte[] apply(long index, byte[] command) {
                    return large;
                  }
                })
            .start();
    group.awaitLeader();
    group.awaitConverged();
    for (String member : group.members()) {
      Operation asked = group.propose(member, ONE, Duration.ofMinutes(1));
      group.await("an answer at " + member, Duration.ofSeconds(1), asked::isDone);
      assertThat(asked.result()).hasSameSizeAs(large);
    }
  }

  // --- messages

  @Test
  void held_messages_are_released_one_by_one_in_any_order() {
    String leader = cluster.awaitLeader();
    String follower = cluster.others(leader).get(0);
    Hold<AppendEntries> appends = cluster.hold(AppendEntries.class, leader, follower);
    for (int i = 0; i < 3; i++) {
      call(leader);
    }
    List<HeldMessage<AppendEntries>> held = appends.messages();
    assertThat(held).hasSizeGreaterThanOrEqualTo(3);
    assertThat(held.get(0).from()).isEqualTo(leader);
    assertThat(held.get(0).to()).isEqualTo(follower);
    HeldMessage<AppendEntries> last = held.get(held.size() - 1);
    last.release();
    assertThat(last.isHeld()).isFalse();
    assertThat(appends.messages()).hasSize(held.size() - 1);
    assertThatThrownBy(last::release).hasMessageContaining("already released or discarded");
    held.get(0).discard();
    appends.end();
    appends.releaseAll();
    cluster.awaitConverged();
    assertThat(total(follower)).isEqualTo(3);
  }

  @Test
  void releasing_a_kind_of_message_that_is_not_held_fails_and_lists_the_held_messages() {
    String leader = cluster.awaitLeader();
    Hold<VoteReply> votes = cluster.hold(VoteReply.class);
    assertThatThrownBy(votes::release)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("no VoteReply is held; nothing at all is held");
    cluster.holdFrom(Heartbeat.class, leader);
    cluster.elapse(200);
    assertThatThrownBy(votes::release).hasMessageContaining("held are:\n  " + leader + " -> ");
  }

  @Test
  void delayed_votes_delay_an_election() {
    cluster.delay(VoteReply.class, Duration.ofMillis(700));
    cluster.elapse(Duration.ofMillis(600));
    cluster.awaitLeader();
    assertThat(cluster.now()).isGreaterThan(Duration.ofMillis(1700));
  }

  @Test
  void no_leader_is_elected_while_votes_are_dropped() {
    cluster.drop(VoteReply.class);
    cluster.elapse(Duration.ofSeconds(20));
    assertThat(cluster.leader()).isNull();
    cluster.heal();
    cluster.awaitLeader();
  }

  @Test
  void duplicated_and_reordered_messages_change_no_result() {
    cluster.duplicate(AppendEntries.class);
    cluster.reorder(Duration.ofMillis(40));
    String leader = cluster.awaitLeader();
    for (int i = 1; i <= 50; i++) {
      assertThat(call(leader)).isEqualTo(i);
    }
    assertThat(cluster.simulator().counters().get(Counters.Kind.ACKNOWLEDGED)).isEqualTo(50);
  }

  // --- the network and the processes

  @Test
  void a_side_without_a_majority_commits_nothing() {
    String leader = cluster.awaitLeader();
    cluster.partition(leader);
    Operation doubtful = cluster.propose(leader, ONE, Duration.ofSeconds(2));
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(doubtful.outcome()).isInstanceOf(Outcome.Indeterminate.class);
    assertThatThrownBy(doubtful::result).hasMessageContaining("Indeterminate");
  }

  @Test
  void a_crashed_member_comes_back_with_a_new_state_machine_and_catches_up() {
    String leader = cluster.awaitLeader();
    String follower = cluster.others(leader).get(0);
    call(leader);
    cluster.awaitConverged();
    Ledger before = cluster.stateMachine(follower, Ledger.class);
    cluster.crash(follower);
    assertThatThrownBy(() -> cluster.stateMachine(follower, Ledger.class))
        .hasMessageContaining(follower + " does not run");
    assertThatThrownBy(() -> cluster.crash(follower)).hasMessageContaining("does not run");
    call(leader);
    cluster.restart(follower);
    assertThatThrownBy(() -> cluster.start(follower)).hasMessageContaining("runs already");
    cluster.awaitConverged();
    assertThat(cluster.stateMachine(follower, Ledger.class)).isNotSameAs(before);
    assertThat(total(follower)).isEqualTo(2);
  }

  @Test
  void a_paused_leader_is_replaced_and_steps_down_when_it_resumes() {
    String leader = cluster.awaitLeader();
    cluster.pause(leader);
    String next = cluster.awaitLeaderAmong(cluster.others(leader));
    assertThat(cluster.leader()).isEqualTo(next);
    cluster.resume(leader);
    cluster.awaitRole(leader, Role.FOLLOWER, 1_000);
  }

  @Test
  void a_leader_whose_disk_writes_hang_can_commit_on_the_disks_of_its_followers() {
    String leader = cluster.awaitLeader();
    cluster.holdWrites(leader);
    assertThat(call(leader)).isEqualTo(1);
    cluster.releaseWrites(leader);
    cluster.awaitConverged();
  }

  @Test
  void a_member_whose_disk_failed_takes_no_part_until_it_is_restarted() {
    String leader = cluster.awaitLeader();
    String follower = cluster.others(leader).get(0);
    cluster.failNextWrite(follower);
    call(leader);
    cluster.awaitRole(follower, Role.FAILED, 1_000);
    cluster.restart(follower);
    cluster.awaitConverged();
    assertThat(total(follower)).isEqualTo(1);
  }

  @Test
  void a_slow_disk_makes_a_commit_slow() {
    String leader = cluster.awaitLeader();
    cluster.elapse(500);
    cluster.others(leader).forEach(other -> cluster.slowDisk(other, 1000));
    Duration before = cluster.now();
    call(leader);
    assertThat(cluster.now().minus(before)).isGreaterThan(Duration.ofMillis(100));
  }

  @Test
  void a_transfer_moves_the_leadership() {
    String leader = cluster.awaitLeader();
    call(leader);
    String other = cluster.others(leader).get(0);
    cluster.transfer(leader, other);
    cluster.awaitRole(other, Role.LEADER, 1_000);
  }

  @Test
  void clocks_that_drift_within_the_bound_violate_no_invariant() {
    RaftTestKit kit = RaftTestKit.of(Ledger::new).clock("a", 1.09).clock("b", 0.92);
    Cluster uneven = kit.start();
    uneven.call(uneven.awaitLeader(), ONE);
    uneven.faults(Duration.ofSeconds(10));
    uneven.checkRecovery();
  }

  @Test
  void a_call_with_an_indeterminate_outcome_fails_and_suggests_propose() {
    String leader = cluster.awaitLeader();
    call(leader);
    cluster.isolate(leader);
    assertThatThrownBy(() -> call(leader))
        .isInstanceOf(InvariantViolation.class)
        .message()
        .matches(
            "(?s)call needs a committed answer; %s answered Indeterminate\\[.*?\\] after [\\d,]+ ms of virtual time; use propose where it may fail.*"
                .formatted(leader));
  }

  @Test
  void a_call_without_a_majority_reports_how_long_it_was_retried() {
    cluster.awaitLeader();
    cluster.crash("a");
    cluster.crash("b");
    cluster.elapse(Duration.ofSeconds(5));
    assertThatThrownBy(() -> call("c"))
        .message()
        .matches(
            "(?s)call needs a committed answer; c answered \\w+\\[.*?\\] after 3\\d,\\d{3} ms of"
                + " virtual time; use propose where it may fail.*");
  }

  // --- runs

  @Test
  void the_seed_determines_the_run() {
    RaftTestKit kit = RaftTestKit.of(Ledger::new).commands(random -> new byte[] {5});
    assertThat(trace(kit.seed(3))).isEqualTo(trace(kit.seed(3)));
    assertThat(trace(kit.seed(3))).isNotEqualTo(trace(kit.seed(4)));
  }

  private static long trace(RaftTestKit kit) {
    Cluster run = kit.start();
    run.faults(Duration.ofSeconds(5));
    run.checkRecovery();
    return run.simulator().traceHash();
  }

  @Test
  void the_recovery_check_ends_the_faults_and_waits_for_a_leader() {
    cluster.awaitLeader();
    cluster.drop(VoteReply.class);
    cluster.hold(AppendEntries.class);
    cluster.elapse(Duration.ofSeconds(10));
    cluster.checkRecovery();
    assertThat(cluster.leader()).isNotNull();
  }

  @Test
  void states_can_be_compared_by_a_custom_function_instead_of_by_their_snapshots() {
    Cluster salted =
        RaftTestKit.of(Ledger.Salted::new).comparedBy(Ledger.Salted.class, Ledger::total).start();
    salted.call(salted.awaitLeader(), ONE);
    salted.awaitConverged();
    assertThatThrownBy(
            () -> {
              Cluster strict = RaftTestKit.of(Ledger.Salted::new).start();
              strict.call(strict.awaitLeader(), ONE);
              strict.awaitConverged();
            })
        .hasMessageContaining("I5 all state machines agree");
  }

  // --- the report of a run

  @Test
  void a_report_shows_the_commands_that_were_proposed_forwarded_and_appended() {
    String leader = cluster.awaitLeader();
    String follower = cluster.others(leader).get(0);
    cluster.call(follower, "deposit ann 5".getBytes(UTF_8));
    String words = "commands: \"deposit ann 5\" (13 B)";
    assertThat(cluster.report("why").lines())
        .anyMatch(line -> line.contains("Proposals[1]") && line.endsWith(words))
        .anyMatch(line -> line.contains("ForwardProposal[") && line.endsWith(words))
        .anyMatch(line -> line.contains("AppendEntries[") && line.endsWith(words));
  }

  @Test
  void a_report_uses_custom_command_descriptions_and_truncates_long_commands() {
    Cluster told =
        RaftTestKit.of(Ledger::new)
            .commandsInWords(bytes -> bytes[0] == 7 ? "seven".repeat(1 / (bytes.length - 1)) : "x")
            .start();
    String leader = told.awaitLeader();
    told.call(leader, new byte[] {1});
    told.call(leader, new byte[] {7});
    assertThat(told.report("why"))
        .contains("commands: x\n", "07 (1 B) (not described: java.lang.ArithmeticException");
    cluster.call(cluster.awaitLeader(), new byte[100]);
    assertThat(cluster.report("why"))
        .containsPattern("commands: 0{80}\\.\\.\\. \\(100 B, hash [0-9a-f]{16}\\)");
  }

  // --- misuse

  @Test
  void an_unknown_member_is_rejected_with_the_list_of_members() {
    assertThatThrownBy(() -> cluster.cut("a", "x"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("there is no member x, but [a, b, c]");
  }

  /**
   * If the queued heartbeats survived the crash, they would keep arriving for another 2.5 s, and
   * would delay the election.
   */
  @Test
  void messages_queued_on_a_slow_link_are_lost_when_the_sender_crashes() {
    String leader = cluster.awaitLeader();
    cluster.simulator().network().uplink(cluster.member(leader).index()).limit(1_000);
    cluster.elapse(900);
    cluster.crash(leader);
    Duration crashed = cluster.now();
    cluster.awaitLeaderAmong(cluster.others(leader));
    assertThat(cluster.now().minus(crashed)).isLessThan(Duration.ofSeconds(2));
  }

  @Test
  void a_state_machine_that_hangs_again_and_again_applies_each_command_once() {
    String leader = cluster.awaitLeader();
    cluster.holdStateMachine(leader);
    Operation operation = cluster.propose(leader);
    cluster.elapse(50);
    cluster.releaseStateMachine(leader);
    cluster.holdStateMachine(leader);
    cluster.releaseStateMachine(leader);
    cluster.elapse(50);
    assertThat(operation.isCommitted()).isTrue();
    cluster.awaitConverged();
  }

  @Test
  void asking_for_the_wrong_state_machine_class_reports_the_actual_class() {
    assertThatThrownBy(() -> cluster.stateMachine("a", HashStateMachine.class))
        .hasMessageContaining("but " + Ledger.class.getName());
  }

  @Test
  void impossible_settings_are_refused() {
    RaftTestKit kit = RaftTestKit.of(Ledger::new);
    assertThatThrownBy(() -> kit.members(0)).hasMessageContaining("1 to 9 members");
    assertThatThrownBy(() -> kit.drift(0.7)).hasMessageContaining("below 0.5");
    assertThatThrownBy(() -> kit.clock("a", 2)).hasMessageContaining("between 0.5 and 1.5");
    assertThatThrownBy(() -> kit.clock("z", 1.1).start()).hasMessageContaining("no member z");
  }

  @Test
  void a_leader_resigns_at_an_injected_request() {
    Cluster group = Cluster.of(3);
    group.drop(PeerMessage.AppendReply.class); // so that the leader gets no lease
    group.drop(PeerMessage.HeartbeatReply.class);
    group.await("a leader", Cluster.ELECTION_LIMIT, () -> group.leader() != null);
    String elected = Objects.requireNonNull(group.leader());

    group.inject(group.others(elected).get(0), elected, new Resignation(group.term(elected)));

    assertThat(group.leader()).isNull();
  }

  @Test
  void sent_messages_are_recorded_even_if_the_test_replaces_their_encoding() {
    Cluster wired = Cluster.of(3);
    wired.simulator().network().setWire(envelope -> envelope);
    assertThat(wired.sent(wired.awaitLeader(), VoteRequest.class)).isNotEmpty();
  }

  @Test
  void one_fast_clock_does_not_widen_the_drift_of_the_others() {
    Cluster drifting = RaftTestKit.protocol().members(9).drift(0.01).clock("a", 1.4).start();
    assertThat(drifting.others("a"))
        .allSatisfy(name -> assertThat(drifting.member(name).clock().rate()).isBetween(0.99, 1.01));
  }

  @Test
  void a_report_describes_a_command_without_the_fields_of_its_session_request() {
    Cluster keyed = RaftTestKit.of(HashStateMachine::new).start();
    keyed.await(
        keyed
            .group(keyed.awaitLeader())
            .proposeOnce(
                "key", Duration.ofMinutes(1), new byte[] {'h', 'i'}, Duration.ofSeconds(5)));
    assertThat(keyed.report("").lines().filter(line -> line.contains("commands: ")))
        .hasSizeGreaterThan(1)
        .allMatch(line -> line.endsWith("\"hi\" (2 B)"));
  }

  @Test
  void the_summary_of_a_long_run_keeps_the_fault_with_its_requests_and_fits_one_screen() {
    Cluster busy = Cluster.of(3);
    busy.every(Duration.ofMillis(10), () -> busy.propose("a"));
    busy.elapse(3_000);
    busy.hold(VoteRequest.class);
    busy.elapse(3_000);
    assertThat(busy.choices().story().text())
        .contains("becomes leader", "hold VoteRequest")
        .contains("2.990 s  propose", "3.010 s  propose", "6.000 s  propose")
        .doesNotContain("2.000 s  propose", "4.500 s  propose")
        .hasLineCount(25); // the heading and 24 lines
  }
}
