package io.pekkoraft.cluster;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.PeerMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three voters and the standby d; c loses its disk, and is slow to catch up. */
class StandbyTest {
  private final OperatedGroup group =
      new OperatedGroup(
          4, "pekko-raft.autopilot { replace-after = 15 s, demote-extra-voters = on }");

  @BeforeEach
  void c_is_being_readmitted() {
    group.form("a", "b", "c");
    group.start("d", JOIN + group.listing("a", "d"));
    group.awaitMembers("d", "a, b, c, d (learns)");
    group.lead("a", "a", "b", "c");
    group
        .cluster
        .network()
        .hold(
            flight ->
                flight.to().name().equals("c")
                    && flight.peerMessage() instanceof PeerMessage.AppendEntries);
    group.restartOnEmptyDisk("c");
    group.await("c is admitted", () -> group.members("a").contains("c (learns)"));
  }

  @AfterEach
  void close() {
    group.close();
  }

  @Test
  void a_readmission_does_not_use_up_the_standby() {
    group.elapse(7);
    group.cluster.calm();
    group.awaitVoter("c");
    assertThat(group.members("a")).isEqualTo("a, b, c, d (learns)");
  }

  @Test
  void after_a_long_readmission_the_standby_votes_and_the_returned_member_stands_by() {
    group.awaitMembers("a", "a, b, c (learns), d");
    group.cluster.calm();
    group.awaitVoter("c");
    group.awaitMembers("c", "a, b, c (learns), d");
    assertThat(group.status("c").reason()).isEmpty();
  }
}
