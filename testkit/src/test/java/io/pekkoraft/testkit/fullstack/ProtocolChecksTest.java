package io.pekkoraft.testkit.fullstack;

import static io.pekkoraft.testkit.fullstack.ForgedGroup.LOG;
import static io.pekkoraft.testkit.fullstack.ForgedGroup.batch;
import static io.pekkoraft.testkit.fullstack.ForgedGroup.log;
import static io.pekkoraft.testkit.fullstack.ForgedGroup.vote;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.testkit.fullstack.group.CheckedStateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Each test forges invalid messages or results, and expects the matching invariant to be reported.
 */
class ProtocolChecksTest {
  private static final long SENT = 77;
  private static final byte[] COMMAND = {7};
  private static final byte[] RESULT = {1};
  private static final byte[] OTHER_RESULT = {2};

  private final ForgedGroup group = new ForgedGroup();

  private static Heartbeat heartbeat(long term) {
    return new Heartbeat(term, 0, SENT, PeerMessage.NO_TRANSFER);
  }

  /** Returns an append that starts at index 1. */
  private static AppendEntries append(long term, List<LogEntry> entries) {
    return append(term, new EntrySlice(LogPosition.ZERO, 0, entries));
  }

  private static AppendEntries append(long term, EntrySlice slice) {
    return new AppendEntries(term, slice, 0, SENT, PeerMessage.NO_TRANSFER);
  }

  /** Returns the entry that follows {@link ForgedGroup#LOG}. */
  private static EntrySlice fifth(int term) {
    LogEntry last = LOG.get(3);
    return new EntrySlice(last.position(), last.hash(), log(0, 1, 1, 1, 1, term).subList(4, 5));
  }

  private static AppendReply accepted(long index) {
    return new AppendReply(2, SENT, true, 0, index, 0);
  }

  /** Makes member a the leader of term 2, with four entries. */
  private void aLeads() {
    group.stores("a", batch(1, 0, LOG), vote(2, "a"));
    group.says("a", "b", heartbeat(2));
    assertThatCode(group.world::check).doesNotThrowAnyException();
  }

  // --- leaders and votes

  @Test
  void two_leaders_in_one_term_are_detected() {
    aLeads();
    group.stores("b", batch(1, 0, LOG), vote(2, "b"));
    group.says("b", "a", heartbeat(2));
    group.expect("I1 one leader a term");
  }

  @Test
  void a_message_from_a_member_that_lost_its_log_is_detected() {
    aLeads();
    group.checks.lost(group.machine("a"), "its files are gone");
    group.says("a", "b", heartbeat(2));
    group.expect("I28 a member whose log is damaged takes no part");
  }

  @Test
  void a_leader_that_overwrites_its_own_entry_is_detected() {
    aLeads();
    group.says("a", "b", append(2, fifth(1)));
    group.says("a", "c", append(2, fifth(2)));
    group.expect("I2 a leader only appends");
  }

  @Test
  void a_leader_that_lacks_committed_entries_is_detected() {
    group.stores("a", batch(1, 0, LOG));
    group.stores("b", batch(1, 0, LOG));
    group.checks.committed(group.machine("a"), 4);
    group.stores("c", batch(1, 0, LOG.subList(0, 2)), vote(2, "c"));
    group.says("c", "a", heartbeat(2));
    group.expect("I4 a leader has all that is committed");
  }

  @Test
  void a_leader_that_lacks_a_confirmed_command_is_detected() {
    group.stores("a", batch(1, 0, LOG));
    group.stores("b", batch(1, 0, LOG));
    group.protocol.acknowledged(group.machine("a"), 4);
    group.stores("c", batch(1, 0, LOG.subList(0, 2)), vote(2, "c"));
    group.says("c", "a", heartbeat(2));
    group.expect("I18 what is acknowledged is in every later leader's log");
  }

  @Test
  void a_granted_vote_that_is_not_durable_is_detected() {
    group.stores("b", vote(2, "c"));
    group.says("b", "a", new VoteReply(2, VoteVerdict.GRANT));
    group.expect("I11 a vote that is granted is durable");
  }

  @Test
  void a_leader_whose_own_vote_is_not_durable_is_detected() {
    group.stores("a", batch(2, 0, LOG));
    group.says("a", "b", heartbeat(2));
    group.expect("I12 a leader's own vote is durable");
  }

  // --- answers

  @Test
  void an_acknowledgement_of_unflushed_entries_is_detected() {
    aLeads();
    group.stores("b", batch(2, 0, LOG.subList(0, 2)));
    group.says("a", "b", append(2, LOG));
    group.says("b", "a", accepted(4));
    group.expect("I13 what is acknowledged is durable");
  }

  @Test
  void an_acknowledgement_despite_a_conflicting_entry_is_detected() {
    aLeads();
    group.stores("b", batch(2, 0, log(9, 2, 2, 2, 2)));
    group.says("a", "b", append(2, LOG));
    group.says("b", "a", accepted(4));
    group.expect("I13 what is acknowledged is the leader's");
  }

  @Test
  void an_acknowledgement_of_an_unflushed_snapshot_is_detected() {
    group.says("b", "a", new InstallSnapshotReply(2, SENT, 4, 16, true));
    group.expect("I13 what is acknowledged is durable");
  }

  @Test
  void an_acknowledgement_of_more_than_was_sent_is_detected() {
    aLeads();
    group.stores("b", batch(2, 0, LOG));
    group.says("a", "b", append(2, LOG.subList(0, 3)));
    group.says("b", "a", accepted(4));
    group.expect("I14 an acknowledgement goes no further than its request");
  }

  @Test
  void a_snapshot_transfer_that_loses_progress_is_detected() {
    group.says("b", "a", new InstallSnapshotReply(2, SENT, 4, 8, false));
    group.says("b", "a", new InstallSnapshotReply(2, SENT, 4, 4, false));
    group.expect("L6 what is stored of a snapshot stays");
  }

  @Test
  void two_boot_ids_in_one_process_are_detected() {
    group.stores("a", vote(2, "a"));
    group.says("a", 1, "b", heartbeat(2));
    group.says("a", 2, "b", heartbeat(2));
    group.expect("I29 each start has a boot id of its own");
  }

  @Test
  void a_message_that_changes_in_transit_is_detected() {
    Flight sent = group.flight("a", 1, "b", heartbeat(2));
    group.messages.arrived(sent, group.flight("a", 1, "b", heartbeat(3)).message());
    group.expect("what arrives is what was sent");
  }

  // --- state machines and replies to clients

  private void applies(String name, long index, byte[] result, long chain) {
    group.history.applied(group.machine(name), index, COMMAND, result, chain);
  }

  @Test
  void diverged_states_are_detected() {
    group.history.proposed(COMMAND);
    applies("a", 1, RESULT, 5);
    applies("b", 1, RESULT, 6);
    group.expect("I5 all state machines agree");
  }

  @Test
  void a_command_that_only_some_members_apply_is_detected() {
    group.history.proposed(COMMAND);
    group.history.proposed(COMMAND);
    applies("a", 2, RESULT, 5);
    applies("b", 1, RESULT, 5);
    group.expect("I5 all state machines agree");
  }

  @Test
  void a_snapshot_with_the_wrong_state_is_detected() {
    group.history.proposed(COMMAND);
    applies("a", 1, RESULT, 5);
    group.history.restored(group.machine("b"), 1, 6);
    group.expect("I27 a snapshot holds the state of its index");
  }

  @Test
  void a_command_that_is_applied_twice_is_detected() {
    group.history.proposed(COMMAND);
    CheckedStateMachine machine =
        new CheckedStateMachine(new RegisterMachine(), group.machine("a"), group.history);
    machine.apply(1, COMMAND);
    machine.apply(1, COMMAND);
    group.expect("I16 entries are applied in order, once");
  }

  @Test
  void a_reply_to_an_uncommitted_command_is_detected() {
    group.history.proposed(COMMAND);
    group.history.answered(COMMAND, new Outcome.Committed(1, RESULT));
    group.expect("I17 what is acknowledged is committed");
  }

  @Test
  void a_reply_with_the_wrong_result_is_detected() {
    group.history.proposed(COMMAND);
    applies("a", 1, RESULT, 5);
    group.history.answered(COMMAND, new Outcome.Committed(1, OTHER_RESULT));
    group.expect("I17 the answer is the result");
  }

  @Test
  void a_command_that_nobody_proposed_is_detected() {
    applies("a", 1, RESULT, 5);
    group.expect("I19 every command was proposed");
  }

  @Test
  void an_applied_command_that_is_reported_as_not_done_is_detected() {
    group.history.proposed(COMMAND);
    applies("a", 1, RESULT, 5);
    group.history.answered(COMMAND, new Outcome.NoLeader("forged"));
    group.expect("I19 what certainly failed has no effect");
  }
}
