package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.PeerMessage;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group that has more voters than {@code pekko-raft.autopilot.voters}, which is 3 by default. */
@Tag("slow")
class FiveVotersTest {
  @Test
  void setting_only_replace_after_does_not_reduce_the_number_of_voters() {
    try (OperatedGroup group = new OperatedGroup(5, "pekko-raft.autopilot.replace-after = 5 s")) {
      group.form("a", "b", "c", "d", "e");
      group.elapse(12);
      assertThat(group.members("a")).isEqualTo("a, b, c, d, e");
    }
  }

  @Test
  void voters_that_lose_their_disks_together_become_voters_again() {
    try (OperatedGroup group = new OperatedGroup(5, "pekko-raft.autopilot.replace-after = 5 s")) {
      group.form("a", "b", "c", "d", "e");
      group.lead("a", "a", "b", "c", "d", "e");
      group
          .cluster
          .network()
          .hold(flight ->
              List.of("d", "e").contains(flight.to().name())
                  && flight.peerMessage() instanceof PeerMessage.AppendEntries);
      group.restartOnEmptyDisk("d");
      group.restartOnEmptyDisk("e");
      group.awaitMembers("a", "a, b, c, d (learns), e (learns)");
      group.cluster.calm();
      group.awaitVoter("d");
      group.awaitVoter("e");
      assertThat(group.members("e")).isEqualTo("a, b, c, d, e");
    }
  }
}
