package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that has lost its disk is not ready until it is a voter again. */
@Tag("slow")
class ReadyAfterReturnTest {

  @Test
  void a_rejoining_member_is_not_ready_until_it_is_a_voter_even_if_it_restarts() {
    try (OperatedGroup group = new OperatedGroup(3, "pekko-raft.autopilot.promote-after = 8 s")) {
      group.form("a", "b", "c");
      group.restartOnEmptyDisk("c");
      group.awaitMembers("c", "a, b, c (learns)");
      group.elapse(1);

      group.restart("c");
      for (int i = 0; i < 20; i++) {
        group.cluster.elapse(Duration.ofMillis(200));
        assertThat(RaftHealth.of(group.status("c")).ready()).isFalse();
      }

      group.awaitVoter("c");
      group.await("c is ready", () -> RaftHealth.of(group.status("c")).ready());
      group.restart("c");
      group.await("c is ready again", () -> RaftHealth.of(group.status("c")).ready());
      assertThat(group.status("c").reason()).isEmpty();
    }
  }
}
