package io.pekkoraft.role.membership;

import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.replication.ReplicationTest.accept;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.RoleUnderTest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a leader writes its limit on idempotency keys to the log. */
class KeyLimitRecorderTest {
  private static final long LIMIT = KeyRoom.FIRST_LIMIT_BYTES;

  private final RoleUnderTest leader = RoleUnderTest.leader(1);

  @BeforeEach
  void allAnswer() {
    accept(leader, B);
    answers(B);
    answers(C);
  }

  private void answers(NodeId member) {
    leader.restart(member, 100);
    leader.from(
        member,
        heartbeatReply(leader.state().term())
            .sentNanos(leader.ports.now)
            .matchIndex(1)
            .lastIndex(1)
            .appliedIndex(1));
  }

  private List<SessionRequest> appendedAt(KeyRoom room) {
    leader.ports.keyRoom = room;
    leader.deliver(new NodeCommand.Applied(1));
    leader.beat(2);
    return leader.log().stream()
        .skip(1) // the entry that opens the log
        .filter(entry -> entry.kind() == LogEntry.Kind.SESSION)
        .map(entry -> SessionEntry.ofPayload(entry.payload()).request())
        .toList();
  }

  @Test
  void the_limit_is_first_written_when_the_key_table_is_a_quarter_full() {
    assertThat(appendedAt(new KeyRoom(LIMIT / 4 - 1, LIMIT, false))).isEmpty();
    assertThat(appendedAt(new KeyRoom(LIMIT, LIMIT, true))).isEmpty();
    assertThat(appendedAt(new KeyRoom(LIMIT / 4, LIMIT, false)))
        .containsExactly(new SessionRequest.LimitKeys(LIMIT));
  }

  @Test
  void a_silent_member_does_not_delay_the_limit() {
    for (int i = 0; i < 100; i++) {
      answers(B);
      leader.beat(1);
    }
    assertThat(appendedAt(new KeyRoom(LIMIT, LIMIT, false)))
        .containsExactly(new SessionRequest.LimitKeys(LIMIT));
  }

  @Test
  void another_limit_is_replaced_even_if_the_key_table_is_empty() {
    assertThat(appendedAt(new KeyRoom(0, 2 * LIMIT, true)))
        .containsExactly(new SessionRequest.LimitKeys(LIMIT));
  }
}
