package io.pekkoraft.cluster;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The group has three voters and the standby d, which is a witness. Voter c loses its disk and
 * catches up slowly.
 */
@Tag("slow")
class WitnessStandbyTest {
  @Test
  void a_witness_does_not_permanently_replace_a_full_member() {
    try (OperatedGroup group = new OperatedGroup(4, "pekko-raft.autopilot.replace-after = 5 s")) {
      group.form("a", "b", "c");
      group.start("d", JOIN + "pekko-raft.node.witness = true\n" + group.listing("a", "b", "d"));
      group.await("d is a standby", () -> group.status("a").configuration().learners().size() == 1);
      group.lead("a", "a", "b", "c");
      group
          .cluster
          .network()
          .hold(flight ->
              flight.to().name().equals("c")
                  && flight.peerMessage() instanceof PeerMessage.AppendEntries);
      group.restartOnEmptyDisk("c");
      group.await("c is admitted", () -> group.members("a").contains("c (learns)"));
      group.elapse(18);
      group.cluster.calm();
      group.elapse(20);

      assertThat(group.status("a").configuration().isVoter(NodeId.of("c")))
          .as(group.members("a"))
          .isTrue();
      assertThat(group.status("a").configuration().voterCount()).isEqualTo(3);
    }
  }
}
