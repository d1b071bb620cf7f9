package io.pekkoraft.role.membership;

import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.MILLI;
import static io.pekkoraft.role.replication.ReplicationTest.caughtUp;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SessionRequest.TimeOfDay;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.role.OutcomeTest;
import io.pekkoraft.role.RoleUnderTest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a leader writes the voters' clocks to the log. */
class TimeOfDayRecorderTest {
  private static final long HOUR = 3_600_000 * MILLI;

  /** The right time of day at log time 0. */
  private static final long NOON = 12 * HOUR;

  private final RoleUnderTest leader = caughtUp();
  private final long electedNanos = leader.ports.now;

  @BeforeEach
  void logTimeIsKnown() {
    leader.ports.agendaVersion = 1;
    leader.ports.timeOfDayAtZeroMicros = (NOON - electedNanos) / 1000;
    leader.deliver(new NodeCommand.Applied(2));
  }

  private void tells(NodeId member, long errorNanos, long delayMillis) {
    long now = leader.ports.now;
    long micros = (NOON + now - electedNanos + errorNanos) / 1000;
    leader.elapse(delayMillis);
    leader.deliver(
        new Envelope(
            leader.headerFrom(member).at(micros),
            heartbeatReply(leader.state().term())
                .sentNanos(now)
                .matchIndex(2)
                .lastIndex(2)
                .build()));
  }

  private List<SessionRequest> appended() {
    return leader.log().stream()
        .filter(entry -> entry.kind() == LogEntry.Kind.SESSION)
        .map(entry -> SessionEntry.ofPayload(entry.payload()).request())
        .toList();
  }

  private List<Outcome> ask() {
    var request =
        new OutcomeTest.Request(LogEntry.Kind.SESSION, new SessionRequest.Open(HOUR).toBytes(), 0);
    leader.deliver(new NodeCommand.Proposals(List.of(request)));
    return request.outcomes;
  }

  @Test
  void no_command_is_appended_before_the_clocks_of_a_majority() {
    assertThat(ask()).singleElement().isInstanceOf(Outcome.NoLeader.class);

    tells(B, 0, 0);

    assertThat(ask()).isEmpty();
    assertThat(appended())
        .containsExactly(new TimeOfDay(NOON, NOON), new SessionRequest.Open(HOUR));
  }

  @Test
  void a_third_clock_decides_between_two_that_differ() {
    tells(C, -HOUR, 0);
    tells(B, 0, 0);

    assertThat(appended()).containsExactly(new TimeOfDay(NOON, NOON));
  }

  @Test
  void without_a_third_clock_the_leader_soon_records_the_bounds_of_two() {
    for (int i = 0; i < 40; i++) {
      tells(C, HOUR, 0);
      leader.elapse(100);
    }

    assertThat(appended()).containsExactly(new TimeOfDay(NOON, NOON + HOUR));
  }

  @Test
  void a_late_reply_does_not_count_as_a_clock_that_is_behind() {
    tells(C, 0, 300);

    assertThat(appended()).containsExactly(new TimeOfDay(NOON - 300 * MILLI, NOON));
  }
}
