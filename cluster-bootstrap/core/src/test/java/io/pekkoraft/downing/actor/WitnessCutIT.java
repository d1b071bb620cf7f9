package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;

import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.log.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The group has two full members and a witness. If one full member leads and the other is cut off
 * from it, the other's log falls behind the witness's log. That member then cannot be elected.
 */
@Tag("downing")
class WitnessCutIT {
  @TempDir Path temp;

  @Test
  @Tag("extended")
  void a_cut_between_the_full_members_does_not_expel_the_only_electable_one() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      String settings =
          INCLUDE + nodes.members(0, 1, 2).replace("id = n2,", "id = n2, witness = true,");
      // Node 1 joins the Cluster last, so a choice by age alone would expel it.
      nodes.start(0, 0, settings);
      nodes.start(2, 0, settings);
      nodes.start(1, 0, settings + "pekko.cluster.seed-nodes = []");
      nodes.untilIs(State.RUNNING, 0, 2);
      Cluster.get(nodes.get(1)).join(nodes.get(0).address());
      nodes.untilUp(0, 3);
      nodes.until(
          "node 1 leads",
          () -> {
            nodes
                .member(0)
                .transferLeadership(NodeId.of("n1"), Duration.ofSeconds(20))
                .toCompletableFuture()
                .join();
            return nodes.member(1).leadership() != null;
          });
      nodes.untilIs(State.RUNNING, 0, 1, 2);
      nodes.untilAllAnswer(2);

      nodes.link(false, 0, 1);

      nodes.until(
          "a full member has ended",
          () -> IntStream.of(0, 1).anyMatch(one -> nodes.get(one).whenTerminated().isCompleted()));
      int left = nodes.get(0).whenTerminated().isCompleted() ? 1 : 0;
      nodes.until(
          "a remaining member leads",
          () -> IntStream.of(left, 2).anyMatch(one -> nodes.member(one).leadership() != null));
      nodes.untilAllAnswer(2);
    }
  }
}
