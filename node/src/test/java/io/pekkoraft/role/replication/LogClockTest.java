package io.pekkoraft.role.replication;

import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.MILLI;
import static io.pekkoraft.role.replication.ReplicationTest.accept;
import static io.pekkoraft.role.replication.ReplicationTest.caughtUp;
import static io.pekkoraft.role.replication.ReplicationTest.heartbeatReply;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.role.OutcomeTest;
import io.pekkoraft.role.RoleUnderTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the log time that a leader writes into its entries. Log time is the group's own clock, by
 * which sessions and keys expire.
 */
class LogClockTest {
  private static final long HOUR = 3_600_000 * MILLI;

  private static OutcomeTest.Request ask(RoleUnderTest leader) {
    byte[] request = new SessionRequest.Open(HOUR).toBytes();
    OutcomeTest.Request asked = new OutcomeTest.Request(LogEntry.Kind.SESSION, request, 0);
    leader.deliver(new NodeCommand.Proposals(List.of(asked)));
    return asked;
  }

  private static SessionEntry last(RoleUnderTest leader) {
    LogEntry last = leader.log().get(leader.log().size() - 1);
    assertThat(last.kind()).isEqualTo(LogEntry.Kind.SESSION);
    return SessionEntry.ofPayload(last.payload());
  }

  private static void hear(RoleUnderTest leader) {
    long last = leader.state().log().lastIndex();
    leader.from(B, heartbeatReply(2, leader.ports.now, last, last));
  }

  @Test
  void a_new_leader_continues_the_log_time_once_it_has_applied_all_earlier_entries() {
    RoleUnderTest leader = caughtUp();
    leader.elapse(300);
    hear(leader);
    leader.deliver(new NodeCommand.Applied(1, HOUR - 5, Long.MAX_VALUE));
    assertThat(ask(leader).outcomes.get(0)).isInstanceOf(Outcome.NoLeader.class);

    leader.deliver(new NodeCommand.Applied(2, HOUR, Long.MAX_VALUE));
    assertThat(ask(leader).outcomes).isEmpty();
    long first = last(leader).logTimeNanos();
    assertThat(first).isEqualTo(HOUR);

    accept(leader, B);
    leader.persistAll();
    leader.deliver(new NodeCommand.Applied(3, first, Long.MAX_VALUE));
    leader.elapse(500);
    hear(leader);
    ask(leader);
    assertThat(last(leader).logTimeNanos()).isEqualTo(first + 500 * MILLI);
  }

  /**
   * An entry that is appended while log time stands still gets no timestamp. Afterwards, log time
   * continues from the previous leader's last timestamp.
   */
  @Test
  void log_time_stands_still_until_a_new_leader_has_applied_its_first_entry() {
    RoleUnderTest leader = caughtUp();
    for (int i = 0; i < 10; i++) {
      leader.elapse(400);
      hear(leader);
    }
    byte[] timed = new SessionRequest.Timed(new byte[1]).toBytes();
    leader.deliver(
        new NodeCommand.Proposals(
            List.of(new OutcomeTest.Request(LogEntry.Kind.SESSION, timed, 0))));
    assertThat(last(leader).logTimeNanos()).isEqualTo(SessionEntry.UNKNOWN);

    leader.deliver(new NodeCommand.Applied(2, HOUR, Long.MAX_VALUE));
    leader.elapse(100);
    ask(leader);
    assertThat(last(leader).logTimeNanos()).isEqualTo(HOUR + 100 * MILLI);
  }

  @Test
  void the_leader_appends_one_tick_entry_to_advance_the_log_time_when_an_expiry_is_due() {
    RoleUnderTest leader = caughtUp();
    leader.deliver(new NodeCommand.Applied(2, HOUR, HOUR + 5_000 * MILLI));
    for (int i = 0; i < 10; i++) {
      leader.elapse(400);
      hear(leader);
      leader.fire(Timeout.HEARTBEAT);
    }
    assertThat(leader.state().log().lastIndex()).isEqualTo(2);

    for (int i = 0; i < 10; i++) {
      leader.elapse(400);
      hear(leader);
      leader.fire(Timeout.HEARTBEAT);
    }
    assertThat(leader.state().log().lastIndex()).isEqualTo(3);
    assertThat(last(leader).request()).isEqualTo(new SessionRequest.Tick());
    assertThat(last(leader).logTimeNanos()).isGreaterThanOrEqualTo(HOUR + 5_000 * MILLI);
  }
}
