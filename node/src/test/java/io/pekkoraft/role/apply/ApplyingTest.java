package io.pekkoraft.role.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.RoleUnderTest;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ApplyingTest {

  /**
   * Passing the whole log to the state machine as one batch could delay the leader's heartbeats
   * long enough to cause an election. It would also keep a second copy of a slow state machine's
   * backlog in memory.
   */
  @Test
  void a_long_committed_log_is_passed_to_the_state_machine_in_bounded_batches() {
    int part = (int) (1 + (Applying.MAX_QUEUED_BYTES - 1) / LogEntry.heapBytes(0));
    long[] terms = new long[2 * part + 5];
    Arrays.fill(terms, 1);
    RoleUnderTest node = new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a");
    RoleUnderTest.recovered(node, 1, RoleUnderTest.terms(terms)).win().persistAll();

    assertThat(node.state().commitIndex()).isEqualTo(terms.length + 1);
    int given = 0;
    for (int parts = 1; given < terms.length + 1; parts++) {
      given = node.ports.applied.size();
      long bytes = node.state().log().heapBytes(0, given);
      assertThat(bytes / Applying.MAX_QUEUED_BYTES).isLessThanOrEqualTo(parts);
      node.deliver(new NodeCommand.Applied(given));
    }
    assertThat(node.ports.applied).isEqualTo(node.log());
  }
}
