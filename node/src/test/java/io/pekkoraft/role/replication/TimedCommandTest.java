package io.pekkoraft.role.replication;

import static io.pekkoraft.role.Messages.appendAccepted;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.role.OutcomeTest.Request;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.context.CommandTimes;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the times measured for a command show whether the leader's disk or the followers were
 * slow.
 */
class TimedCommandTest {
  private static final long STEP_NANOS = 1_000_000;

  private final RoleUnderTest leader = RoleUnderTest.leader(1, terms(1, 1));

  @BeforeEach
  void propose() {
    acknowledge();
    leader.deliver(new NodeCommand.Applied(3));
    leader.deliver(new NodeCommand.Proposals(List.of(new Request(1))));
  }

  private void acknowledge() {
    AppendEntries append = leader.lastTo(B, AppendEntries.class);
    long last = leader.state().log().lastIndex();
    leader.from(
        B,
        appendAccepted(2)
            .sentNanos(append.sentNanos())
            .previousIndex(append.slice().previous().index())
            .index(last));
  }

  private void aMillisecondApart(Runnable first, Runnable second) {
    for (Runnable step : List.of(first, second, () -> leader.deliver(new NodeCommand.Applied(4)))) {
      leader.elapse(1);
      step.run();
    }
  }

  @Test
  void with_a_slow_disk_a_command_is_replicated_before_it_is_committed() {
    aMillisecondApart(this::acknowledge, leader::persistAll);
    assertThat(leader.ports.timed)
        .containsExactly(
            new CommandTimes(0, 2 * STEP_NANOS, STEP_NANOS, 2 * STEP_NANOS, 3 * STEP_NANOS));
  }

  @Test
  void with_slow_followers_a_command_is_durable_before_it_is_committed() {
    aMillisecondApart(leader::persistAll, this::acknowledge);
    assertThat(leader.ports.timed)
        .containsExactly(
            new CommandTimes(0, STEP_NANOS, 2 * STEP_NANOS, 2 * STEP_NANOS, 3 * STEP_NANOS));
  }
}
