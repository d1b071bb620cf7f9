package io.pekkoraft.role.apply;

import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.PeerMessage.Placed;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.role.OutcomeTest.Request;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.context.RoleSettings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a follower of a journal partition delays committed entries, so that it can apply them
 * in batches. An entry is not delayed if a request waits for it.
 */
class DeferredApplyingTest {
  private final List<LogEntry> log = new ArrayList<>();
  private RoleUnderTest node = follower(GroupPolicy.PARTITION);

  private static RoleUnderTest follower(GroupPolicy policy) {
    var settings =
        new RoleSettings(RoleUnderTest.SETTINGS, policy, KeyRoom.FIRST_LIMIT_BYTES, false);
    return RoleUnderTest.recovered(
        new RoleUnderTest(settings, 0, RoleUnderTest.configuration("a", "b", "c")), 1);
  }

  /** Lets the leader send one more entry, which is committed already. */
  private void commit(int bytes, Placed... placed) {
    int last = log.size();
    long hash = last == 0 ? ChainHash.EMPTY : log.get(last - 1).hash();
    log.add(LogEntry.following(hash, last + 1L, 1, LogEntry.Kind.COMMAND, new byte[bytes]));
    var slice = RoleUnderTest.slice(log.toArray(LogEntry[]::new), last, last + 1);
    node.from(B, appendEntries(1, slice).commitIndex(log.size()).placed(List.of(placed)));
    node.persistAll();
  }

  private Request submit(Request request) {
    node.deliver(new NodeCommand.Proposals(List.of(request)));
    return request;
  }

  @Test
  void committed_entries_wait_for_the_next_heartbeat() {
    commit(1);
    commit(1);
    assertThat(node.state().commitIndex()).isEqualTo(2);
    assertThat(node.ports.applied).isEmpty();

    node.from(B, heartbeat(1).commitIndex(3));
    assertThat(node.ports.applied).isEqualTo(log);
  }

  @Test
  void a_follower_in_an_application_group_applies_entries_at_once() {
    node = follower(GroupPolicy.APPLICATION);
    commit(1);
    assertThat(node.ports.applied).isEqualTo(log);
  }

  @Test
  void many_entries_or_a_large_one_are_applied_without_waiting_for_a_heartbeat() {
    for (int i = 0; i < 33; i++) {
      commit(1);
    }
    assertThat(node.ports.applied).isEqualTo(log);
    commit(20_000);
    assertThat(node.ports.applied).isEqualTo(log);
  }

  @Test
  void entries_are_applied_although_the_leader_falls_silent() {
    commit(1);
    node.fire(NodeCommand.Timeout.ELECTION);
    assertThat(node.ports.applied).isEqualTo(log);
  }

  @Test
  void a_local_read_sees_all_committed_entries() {
    commit(1);
    Request read = submit(Request.read(1, ReadConsistency.local()));
    assertThat(node.ports.applied).isEqualTo(log);
    assertThat(node.ports.queried).containsExactly(read);
  }

  @Test
  void a_waiting_read_is_answered_as_soon_as_its_entry_is_committed() {
    Request read = submit(Request.read(1, ReadConsistency.notBefore(1)));
    commit(1);
    assertThat(node.ports.queried).containsExactly(read);
  }

  @Test
  void a_linearizable_read_waits_only_for_the_read_index() {
    commit(1);
    Request read = submit(Request.read(1, ReadConsistency.linearizable()));
    commit(1);
    node.from(
        B, new ReadIndexReply(1, node.lastTo(B, ReadIndexRequest.class).round(), /* index= */ 2));
    assertThat(node.ports.queried).containsExactly(read);
  }

  @Test
  void the_entry_of_an_unanswered_request_is_applied_at_once() {
    commit(1);
    submit(new Request(1));
    commit(1, new Placed(2, node.lastForwardedTo(B).requestId()));
    assertThat(node.ports.applied).isEqualTo(log);
  }
}
