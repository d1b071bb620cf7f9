package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.NodeAgent.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * After downing, the surviving nodes may be a minority of the Cluster. By default, Sharding's
 * coordinator writes its state only to the oldest nodes (a majority plus three), so all the
 * survivors could lack that state.
 */
@Tag("downing")
class SurvivingMinorityIT {
  private static final EntityTypeKey<String> KEY = EntityTypeKey.create(String.class, "account");
  private static final List<String> IDS =
      IntStream.range(0, 15).mapToObj(Integer::toString).toList();
  private static final int[] OLDEST = {3, 4, 0};
  private static final int NODES = OLDEST.length + 2;

  /**
   * With these settings, the coordinator's writes skip two of five nodes. With Pekko's defaults, it
   * would take eleven nodes for two to be skipped.
   */
  private static final String SMALL_CLUSTER =
      """
      pekko.cluster.sharding.coordinator-state.write-majority-plus = 0
      pekko.cluster.sharding.distributed-data.majority-min-cap = 0
      """;

  /**
   * The long gossip interval and the long timeout for state updates simulate a network cut that
   * happens before the coordinator's state is gossiped.
   */
  private static final String SETTINGS =
      SMALL_CLUSTER
          + INCLUDE
          + """
          pekko.cluster.sharding.distributed-data.gossip-interval = 1h
          pekko.cluster.sharding.updating-state-timeout = 20 s
          pekko.cluster.sharding.rebalance-interval = 1h
          pekko.cluster.sharding.number-of-shards = 100
          pekko-raft.downing.stop-after = 15 s
          """;

  private record Handled(String id, int node, String message) {}

  private final Set<Handled> handled = ConcurrentHashMap.newKeySet();

  @TempDir Path temp;

  @Test
  @Tag("extended")
  void no_entity_runs_twice_when_only_the_youngest_nodes_remain() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      IntStream.of(OLDEST).forEach(node -> nodes.start(node, 3, SETTINGS));
      nodes.untilUp(3, OLDEST.length);
      nodes.start(1, 3, SETTINGS);
      nodes.start(2, 3, SETTINGS);
      nodes.untilUp(3, NODES);
      nodes.untilIs(State.RUNNING, IntStream.range(0, NODES).toArray());
      IntStream.range(0, NODES).forEach(node -> host(nodes, node));
      nodes.until("all regions have registered", () -> regions(nodes) == NODES);
      untilAllHandle(nodes, 3, "before");

      nodes.link(false, 1, OLDEST);
      nodes.link(false, 2, OLDEST);
      nodes.untilUp(1, 2);
      nodes.untilUp(2, 2);
      untilAllHandle(nodes, 1, "from 1");
      untilAllHandle(nodes, 2, "from 2");

      assertThat(IDS)
          .as("entities that run on both remaining nodes")
          .filteredOn(id ->
              handled.contains(new Handled(id, 1, "from 1"))
                  && handled.contains(new Handled(id, 2, "from 2")))
          .isEmpty();
    }
  }

  private void host(GatedSystems nodes, int node) {
    var unused =
        ClusterSharding.get(nodes.get(node))
            .init(
                Entity.of(
                    KEY,
                    entity ->
                        Behaviors.<String>receiveMessage(message -> {
                          handled.add(new Handled(entity.getEntityId(), node, message));
                          return Behaviors.same();
                        })));
  }

  private static int regions(GatedSystems nodes) {
    return Patterns.ask(
            org.apache.pekko.cluster.sharding.ClusterSharding.get(nodes.get(3))
                .shardRegion(KEY.name()),
            ShardRegion.getCurrentRegionsInstance(),
            Duration.ofSeconds(5))
        .thenApply(all -> ((ShardRegion.CurrentRegions) all).regions().size())
        .exceptionally(late -> 0)
        .toCompletableFuture()
        .join();
  }

  private void untilAllHandle(GatedSystems nodes, int asking, String message) {
    ClusterSharding sharding = ClusterSharding.get(nodes.get(asking));
    for (String id : IDS) {
      nodes.until(
          id + " handles '" + message + "'",
          () -> {
            sharding.entityRefFor(KEY, id).tell(message);
            return handled.stream()
                .anyMatch(one -> one.id().equals(id) && one.message().equals(message));
          });
    }
  }
}
