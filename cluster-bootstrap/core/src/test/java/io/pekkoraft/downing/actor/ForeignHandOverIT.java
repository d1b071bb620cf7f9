package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pekko sends the request to hand over a singleton to an address, so the request can reach a node
 * that has restarted at that address and now belongs to another Cluster. The test sends such a
 * request for Sharding's coordinator, which is a singleton.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
@Tag("pekko-internals")
class ForeignHandOverIT {
  private static final String REQUEST = ChosenMailbox.MANAGER + "$Internal$HandOverToMe$";
  private static final String MANAGER = "/system/sharding/thingCoordinator";

  private static ActorSelection select(GatedSystems nodes, String path) {
    return nodes.get(0).classicSystem().actorSelection(path);
  }

  private static boolean exists(GatedSystems nodes, String path) {
    return select(nodes, path)
        .resolveOne(Duration.ofSeconds(20))
        .handle((found, failure) -> failure == null)
        .toCompletableFuture()
        .join();
  }

  @Test
  void a_node_that_gave_its_shard_coordinator_to_another_cluster_terminates_when_it_gets_a_lease(
      @TempDir Path temp) throws ReflectiveOperationException {
    Object request = Class.forName(REQUEST).getField("MODULE$").get(null);
    try (GatedSystems nodes = new GatedSystems(temp)) {
      String settings = INCLUDE + nodes.members(0, 1);
      nodes.start(0, 0, settings);
      DowningStatus status = nodes.status(0);
      TestProbe<Object> survivor = TestProbe.create(nodes.get(0));
      nodes.until("the coordinator runs", () -> exists(nodes, MANAGER + "/singleton"));
      select(nodes, MANAGER).tell(request, Adapter.toClassic(survivor.ref()));
      assertThat(survivor.receiveMessage()).hasToString("HandOverInProgress");
      assertThat(status.state()).isEqualTo(State.WAITING);

      nodes.start(1, 0, settings);

      nodes.untilEnded(0);
      assertThat(status.state()).isEqualTo(State.ENDED);
    }
  }
}
